import { expect } from 'vitest';
import { evaluate } from '../../test/e2e/support/broker';

/** Prints the name, the leader's node and the number of members of each queue. */
const LIST = `[io:format("~ts ~ts ~b~n", [element(4, amqqueue:get_name(Q)), amqqueue:qnode(Q), length(Members)])
  || Q <- rabbit_amqqueue:list(<<"/">>),
     Members <- [case amqqueue:get_type(Q) of rabbit_classic_queue -> [one];
       _ -> lists:usort(proplists:get_value(members, rabbit_amqqueue:info(Q, [members]))) end]].`;

/** Expects the leaders and the replicas that `addPlacedQueues` asks for, in the three nodes of `host`. */
export async function expectPlacedQueues(host: string): Promise<void> {
  const listing = await evaluate(host, LIST);
  const rows = listing.split('\n').map((line) => line.split(' '));
  for (const type of ['classic', 'quorum', 'stream']) {
    const leaders = rows.filter(([name]) => name?.startsWith(`balanced-${type}`)).map(([, node]) => node);
    expect(new Set(leaders).size, `${type} in\n${listing}`).toBeGreaterThan(1);
  }
  const members = Object.fromEntries(rows.map(([name = '', , count]) => [name, Number(count)]));
  expect(members).toMatchObject({
    'balanced-quorum-1': 3,
    'balanced-stream-1': 3,
    'small-quorum': 3,
    'small-stream': 2,
  });
}
