import { expect } from 'vitest';
import { KafkaLogin, runJob } from '../../test/e2e/kafka/client-process';

/** Writes `count` more records to the source, and expects each of its records once in the target. */
export async function expectMirrored(
  source: KafkaLogin,
  target: KafkaLogin,
  { count, timeout }: { readonly count: number; readonly timeout: number },
): Promise<void> {
  await runJob(source, `fill orders ${count} 100 0 plain`);
  const records = await runJob(source, 'list orders');
  expect(records).not.toEqual([]);
  await expect.poll(() => runJob(target, 'list orders'), { timeout, interval: 2000 }).toEqual(records);
}
