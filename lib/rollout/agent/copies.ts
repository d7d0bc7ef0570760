import { Engine } from './engine';
import { archiveOf } from './archive';

/** A text and the path in the container that it is copied to. */
export interface Copy {
  readonly to: string;
  readonly text: string;
  readonly mode: number;
}

/**
 * Copies texts into a container, whether it runs or not, through a pipe: among them are secrets, which no folder of this machine
 * shall have, not even when the agent is killed.
 * @throws AgentError when the engine does not take them
 */
export async function copyInto(engine: Engine, container: string, copies: readonly Copy[]): Promise<void> {
  if (copies.length === 0) return;
  await engine.require(['cp', '-', `${container}:/`], 'files cannot be copied', {
    input: await archiveOf(copies),
  });
}
