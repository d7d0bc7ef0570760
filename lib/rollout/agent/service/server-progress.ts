/** Asks servers how far they are with loading and copying data. */
import { Amount } from '../../rules/amounts';
import { execScript } from './own-scripts';
import { Container } from './service-command';

const LIMIT_SECONDS = 45;
/** See `ServiceOperations.progress`. */
const AMOUNT_LINE = /^progress: (\d+) (\d+|-) ([a-z]+) (.+)$/gm;

/** A container, and its name in messages. */
interface MeasuredServer {
  readonly label: string;
  readonly service: Container;
}

/** Never fails: a server that does not answer has no amounts. */
export async function measureProgress(servers: readonly MeasuredServer[]): Promise<readonly Amount[]> {
  const answers = await Promise.allSettled(
    servers.map(async ({ label, service }) => {
      const { progress, limitSeconds: limits } = service.declared.operations;
      if (progress === undefined) return [];
      const limitSeconds = limits?.progress ?? LIMIT_SECONDS;
      return parseAmounts(label, (await execScript(service, progress, { limitSeconds })).stdout);
    }),
  );
  return answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []));
}

/** Reads the output of a progress command. `label` names its server. */
export function parseAmounts(label: string, output: string): readonly Amount[] {
  return [...output.matchAll(AMOUNT_LINE)].map(([, done, left, unit = '', task = '']) => ({
    task: `${label} ${task}`,
    unit,
    done: Number(done),
    ...(left !== '-' && { left: Number(left) }),
  }));
}
