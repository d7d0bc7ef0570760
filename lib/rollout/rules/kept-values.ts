/** Keeps a restart from undoing a limit that an operator has raised by hand. */
import { RollOutError } from './control';
import { lines } from './readiness';
import { Run, Target, inParallel } from './targets';

/**
 * @param mustAnswer whether a service that does not answer must not stop either
 * @throws RollOutError with both values, if restarting one of `stops` would lose a kept value
 */
export async function assertNoValueIsLost(
  { group }: Run,
  stops: readonly Target[],
  mustAnswer: (target: Target) => boolean = () => false,
): Promise<void> {
  await inParallel(stops, async (target) => {
    const { host, service, label } = target;
    const lost = await group.listLostByRestart?.(host, service.name).catch((error: unknown) => {
      if (!(error instanceof RollOutError)) throw error;
      if (!mustAnswer(target)) return [];
      throw new RollOutError(
        `${label}: not stopped, because its settings cannot be compared with the code: ${error.message}`,
      );
    });
    if (lost === undefined || lost.length === 0) return;
    const heading = `${label}: not stopped, because it would lose a value that was changed by hand:`;
    throw new RollOutError(lines(heading, lost.join('\n').split('\n')));
  });
}
