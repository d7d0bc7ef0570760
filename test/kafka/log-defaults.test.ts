import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { made } from './cluster-fixture';

const FLUSH = 'log.flush.interval.messages';

it.each([
  { hosts: 3, zones: 1, settings: {}, value: '1', flushesSingle: false },
  { hosts: 1, zones: 3, settings: {}, value: '1', flushesSingle: false },
  { hosts: 3, zones: 2, settings: {}, value: undefined, flushesSingle: true },
  { hosts: 3, zones: 3, settings: { [FLUSH]: 1 }, value: '1', flushesSingle: false },
  { hosts: 3, zones: 3, settings: { [FLUSH]: 5000 }, value: '5000', flushesSingle: false },
  { hosts: 3, zones: 1, settings: { [FLUSH]: 7000 }, value: '7000', flushesSingle: false },
])('flushes every $value messages on $hosts hosts in $zones zones, with $settings', (row) => {
  const { cluster, lines, declared } = made({ hosts: row.hosts, settings: row.settings }, row.zones);
  cluster.addTopic('orders');
  cluster.addTopic('single', { replicationFactor: 1 });
  const { properties, topics } = declared() as {
    properties: Record<string, string>;
    topics: { flushes?: true }[];
  };
  expect(lines().filter((line) => line.startsWith(FLUSH))).toEqual(
    row.value ? [`${FLUSH}=${row.value}`] : [],
  );
  expect(properties[FLUSH]).toBe(row.value);
  expect(topics.map(({ flushes = false }) => flushes)).toEqual([false, row.flushesSingle]);
});

it('keeps a segment large enough for the largest request', () => {
  const { lines } = made({ memoryMiB: 8192, settings: { 'socket.request.max.bytes': 200_000_000 } });
  expect(lines()).toContain('log.segment.bytes=200000000');
});

it("does not take the default retention of offsets for the user's choice when a longer one is removed", () => {
  const program = `
import sys
from kafka_retention import file_losses
after = dict(line.strip().split("=", 1) for line in sys.stdin if "=" in line)
print(*file_losses({"offsets.retention.minutes": "600000"}, after))`;
  const [unset, chosen] = [{}, { 'offsets.retention.minutes': 525_600 }].map((settings) => {
    const options = {
      cwd: join(__dirname, '../../lib/kafka/node'),
      input: made({ settings }).lines().join('\n'),
    };
    return execFileSync('python3', ['-B', '-c', program], options).toString().trim();
  });
  expect(unset).toContain('removing offsets.retention.minutes=600000 would delete data');
  expect(chosen).toBe('');
});
