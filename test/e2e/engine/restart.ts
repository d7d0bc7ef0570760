import { expect } from 'vitest';
import { eventually } from '../../../scripts/command';
import { Deployment } from '../support/deployment';
import { CurrentEngine } from './current-engine';

/** Lists the names of the containers that run on `engine`. */
export async function runningOn(engine: CurrentEngine): Promise<readonly string[]> {
  return (await engine.docker('ps', '--filter=status=running', '--format={{.Names}}')).split('\n').sort();
}

/** Restarts `engine`, and expects that the same containers come back and are healthy. */
export async function expectBackAfterRestart(engine: CurrentEngine, deployment: Deployment): Promise<void> {
  const before = await runningOn(engine);
  await engine.restart();
  const serves = async (): Promise<true> => {
    const { code, output } = await deployment.command('status');
    if (code !== 0) throw new Error(output);
    return true;
  };
  // Poll rarely, because each check takes seconds of CPU time from the starting servers.
  await eventually('every host serves', 180, serves, 15_000);
  expect(await runningOn(engine)).toEqual(before);
}
