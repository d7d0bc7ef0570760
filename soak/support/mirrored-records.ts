import { expect } from 'vitest';
import { eventually } from '../../scripts/command';
import { KafkaLogin, runJob } from '../../test/e2e/kafka/client-process';

/** Writes `count` more records to the source, and expects each of its records once in the target. */
export async function expectMirrored(
  source: KafkaLogin,
  target: KafkaLogin,
  { count, seconds }: { readonly count: number; readonly seconds: number },
): Promise<void> {
  await runJob(source, `fill orders ${count} 100 0 plain`);
  const records = await runJob(source, 'list orders');
  expect(records).not.toEqual([]);
  // Hooks call this too, and `expect.poll` works only in a test.
  await eventually('the copies', seconds, async () => {
    expect(await runJob(target, 'list orders')).toEqual(records);
    return true;
  });
}
