import { defined } from '../../core/model/options';
import { parseCauses } from './causes';
import { digestOfText, sumOf } from './checksums';
import { Copy } from './copies';
import { CommandResult, Engine, problemOf } from './engine';
import { execAll } from './exec-all';
import { readyCommand } from './ready-command';
import { DeclaredService, UNKNOWN } from './request';
import { ServiceStatus } from './service-status';
import { usageCommand, usageIn } from './usage';

/** A service's container, and how to judge it. */
interface StatusQuery {
  readonly engine: Engine;
  readonly container: string;
  readonly declared: DeclaredService;
  /** The files and scripts that it should have. */
  readonly files: readonly Copy[];
  readonly seconds: number;
  readonly whyNotReady: (answer: CommandResult) => Promise<string | undefined>;
}

/** Asks a container for its whole status in one command. @param without hosts that are down */
export async function queryStatus(
  { engine, container, declared, files, seconds, whyNotReady }: StatusQuery,
  without: readonly string[],
): Promise<ServiceStatus> {
  // Skips files with values that only Terraform knows, such as the address of a resource.
  const copies = files.filter(({ text }) => !text.includes(UNKNOWN));
  const sums = ['sha256sum', ...copies.map(({ to }) => to)];
  const { describe = ['false'] } = declared.operations;
  const ready = readyCommand(declared, { without, explain: true });
  const [[listed, usage, answer, described], inspected] = await Promise.all([
    execAll(engine, container, [sums, usageCommand(declared), ready, describe], seconds),
    engine.inspect(container, '{{.State.StartedAt}} {{.Image}} {{.Config.Image}}').catch(() => undefined),
  ]);
  const [since, id, reference = ''] = inspected?.split(' ') ?? [];
  const description = described.code === 0 ? described.stdout.trim() : undefined;
  const causes = answer.code === 0 ? [] : parseCauses(answer.stderr);
  const status = defined({
    problem: await whyNotReady(answer).catch(problemOf),
    causes: causes.length === 0 ? undefined : causes,
    since,
    image: id === undefined ? undefined : { id, reference },
    description,
  });
  // sha256sum also fails for a file that only the next deploy brings.
  if (listed.code !== 0 && listed.stdout === '') return { ...status, differing: [] };
  const lines = listed.stdout.split('\n');
  return {
    ...status,
    configuration: digestOfText(listed.stdout.trim()).slice(0, 8),
    differing: copies.filter(({ to, text }) => !lines.includes(sumOf(to, text))).map(({ to }) => to),
    ...usageIn(usage.stdout, declared),
  };
}
