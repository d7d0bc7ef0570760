import { expect } from 'vitest';
import { Login } from '../../examples/rocketmq/clients';
import { check, CheckProps } from '../../test/e2e/checker/check';
import { Outcome } from '../../test/e2e/checker/report';
import { kindOf, loginOf, RocketMqAccess, waitingClient } from '../../test/e2e/traffic/rocketmq';
import { Traffic } from '../../test/e2e/traffic/traffic';

/** Longer than a broker takes to notice a fault, plus the time that a message waits. */
export const FAULT_MILLISECONDS = 35_000;
/** Enough messages that some of each kind are waiting when the change begins. */
const MESSAGES_BEFORE = 120;

/** Runs `work` while messages wait inside the brokers, and expects that each confirmed one arrives. */
export async function expectWaitingKept<Result>(
  change: string,
  login: Login,
  work: () => Promise<Result>,
): Promise<Result> {
  const client = waitingClient(login);
  try {
    const traffic = await Traffic.start(client);
    await traffic.goesOn(MESSAGES_BEFORE);
    const result = await work();
    const { acknowledged, lost, duplicates } = await traffic.stop();
    console.log(`${change}: ${acknowledged} waiting messages, ${lost.length} lost, ${duplicates} duplicates`);
    expect(lost.map((id) => `${id}: ${kindOf(id)}`)).toEqual([]);
    return result;
  } finally {
    await client.close();
  }
}

/** Runs the checker, and keeps messages waiting inside the brokers through all its faults. */
export function checkWithWaiting(access: RocketMqAccess, props: CheckProps): Promise<Outcome> {
  return expectWaitingKept(props.architecture, loginOf(access), () => check(props));
}
