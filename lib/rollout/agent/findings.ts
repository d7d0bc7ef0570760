import { alignColumns } from '../../core/model/text/columns';

/** One row of the check's table. */
export interface Finding {
  /** SSH destination of the machine, or a cloud zone or region. */
  readonly machine: string;
  readonly topic: string;
  readonly verdict: 'ok' | 'not checked' | 'warning' | 'FAILED';
  readonly text: string;
  /** The fix. Present unless the verdict is `ok`. Each line after the first is a command. */
  readonly fix?: string;
}

/** A finding before it has a machine and a topic. */
export type Verdict = Pick<Finding, 'verdict' | 'text' | 'fix'>;

export const ok = (text: string): Verdict => ({ verdict: 'ok', text });
/** @param text what could go wrong, or why the check could not run */
export const notChecked = (text: string, fix: string): Verdict => ({ verdict: 'not checked', text, fix });
export const warning = (text: string, fix: string): Verdict => ({ verdict: 'warning', text, fix });
export const failure = (text: string, fix: string): Verdict => ({ verdict: 'FAILED', text, fix });

export function hasFailed({ verdict }: Verdict): boolean {
  return verdict === 'FAILED';
}

/** Formats findings by topic, each with its fix below. A finding that all `machines` share takes one row. */
export function tableOf(findings: readonly Finding[], machines: number, heading = 'MACHINE'): string {
  const topics = [...new Set(findings.map(({ topic }) => topic))];
  const keyOf = ({ topic, verdict, text, fix }: Finding): string => [topic, verdict, text, fix].join('\n');
  const rows = topics
    .flatMap((topic) => findings.filter((finding) => finding.topic === topic))
    .flatMap((finding) => {
      const alike = findings.filter((other) => keyOf(other) === keyOf(finding));
      if (machines < 2 || new Set(alike.map(({ machine }) => machine)).size < machines) return [finding];
      return alike[0] === finding ? [{ ...finding, machine: 'all' }] : [];
    })
    .flatMap(({ topic, machine, verdict, text, fix }) => [
      [topic, machine, verdict, text],
      ...(fix?.split('\n') ?? []).map((line, index) => ['', '', '', `${index === 0 ? '->' : '  '} ${line}`]),
    ]);
  return alignColumns([['CHECK', heading, 'RESULT', 'FINDING'], ...rows]).join('\n');
}
