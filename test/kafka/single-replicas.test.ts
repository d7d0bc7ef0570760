import { execFileSync } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { pythonScript } from '../../lib/core/node/script';

/** The replicas of each partition, by topic. */
type Topics = Readonly<Record<string, readonly (readonly number[])[]>>;

/** Replaces the module that asks the brokers. Only the topics `strict` and `lax` set their own minimum. */
const FAKE_CLUSTER = `
import json, sys
from types import SimpleNamespace
from kafka_partitions import Partition
topics, hosts = json.load(sys.stdin)
sys.modules["kafka_cluster"] = SimpleNamespace(
    BROKERS=[SimpleNamespace(id=n, host=f"kafka-{n}") for n in range(1, hosts + 1)],
    connect_to_own=lambda: None,
    partitions=lambda _: [
        Partition(name, number, ids[0], ids, ids[:1], name == "__consumer_offsets")
        for name, partitions in topics.items() for number, ids in enumerate(partitions)
    ],
    minimum_in_sync=lambda *_: dict.fromkeys(topics, 2) | {"strict": 3, "lax": 1},
)
`;

function listTopics(topics: Topics, hosts = 3): unknown {
  const program = pythonScript('kafka-single-replicas').text;
  const folders = ['kafka', 'core'].map((name) => join(__dirname, '../../lib', name, 'node'));
  const output = execFileSync('python3', ['-B', '-c', FAKE_CLUSTER + program, 'list'], {
    env: { ...process.env, PYTHONPATH: folders.join(delimiter) },
    input: JSON.stringify([topics, hosts]),
    encoding: 'utf8',
  });
  return JSON.parse(output);
}

describe('the topics that are unavailable while a host is stopped', () => {
  it('include a topic with one replica, once for each host that has a partition of it', () => {
    const found = { count: 1, names: ['lone'] };
    expect(listTopics({ lone: [[1], [3], [1]] })).toEqual({ 'kafka-1': found, 'kafka-3': found });
  });

  it('include topics that need all their replicas for a write, after those with one replica', () => {
    expect(listTopics({ double: [[1, 2]], strict: [[1, 2, 3]], uneven: [[1], [1, 3]] })).toEqual({
      'kafka-1': { count: 3, names: ['uneven', 'double (for writes)', 'strict (for writes)'] },
      'kafka-2': { count: 2, names: ['double (for writes)', 'strict (for writes)'] },
      'kafka-3': { count: 2, names: ['strict (for writes)', 'uneven (for writes)'] },
    });
  });

  it.each<Topics>([{}, { __consumer_offsets: [[1, 2, 3]] }])(
    'include one on the first host, beside %j',
    (own) => {
      expect(listTopics({ lone: [[1]], ...own })).toEqual({ 'kafka-1': { count: 1, names: ['lone'] } });
    },
  );

  it('are all counted, and the first five are named', () => {
    const topics = Object.fromEntries(['g', 'f', 'e', 'd', 'c', 'b', 'a'].map((name) => [name, [[2]]]));
    expect(listTopics(topics)).toEqual({ 'kafka-2': { count: 7, names: ['a', 'b', 'c', 'd', 'e'] } });
  });

  it.each<[string, Topics, number]>([
    ['topics with a spare replica, even while it is out of sync', { orders: [[1, 2, 3]], lax: [[1, 2]] }, 3],
    ["Kafka's own topics", { __consumer_offsets: [[2]] }, 3],
    ['the topics of a single host that grows', { orders: [[1], [1]], __consumer_offsets: [[1]] }, 3],
    ['topics of a broker that was removed from the code', { lone: [[4]] }, 3],
    ['all topics of a single host', { lone: [[1]] }, 1],
  ])('exclude %s', (_, topics, hosts) => {
    expect(listTopics(topics, hosts)).toEqual({});
  });
});
