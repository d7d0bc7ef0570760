import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeScript } from '../../../lib/core/node/script';
import { brokerService } from '../../../lib/rabbitmq/service/broker-service';
import { requiredFlag } from '../../../lib/rabbitmq/versions/upgrades';
import { RabbitMqVersion } from '../../../lib/rabbitmq/versions/version';

const SERIES = ['3.10', '3.11', '3.12', '3.13', '4.0', '4.1', '4.2', '4.3'];
const OUT_OF_3 = ['feature_flags', 'message_size', 'no_drops', 'no_khepri', 'no_mirrors'];
const NO_WAY_BACK =
  'RabbitMQ does not support downgrades: use the running release or a later one, or move the messages to a new cluster instead';

/**
 * The intermediate series that an upgrade needs, or `back` for a downgrade. A row is the current series, and
 * a column is the target series.
 */
const WAYS: Readonly<Record<string, readonly string[]>> = {
  //       3.10    3.11    3.12              3.13                    4.0                     4.1                     4.2                     4.3
  '3.10': [
    '',
    '',
    '3.11',
    '3.11 and 3.12',
    '3.11, 3.12 and 3.13',
    '3.11, 3.12 and 3.13',
    '3.11, 3.12 and 3.13',
    '3.11, 3.12, 3.13 and 4.2',
  ],
  '3.11': ['back', '', '', '3.12', '3.12 and 3.13', '3.12 and 3.13', '3.12 and 3.13', '3.12, 3.13 and 4.2'],
  '3.12': ['back', 'back', '', '', '3.13', '3.13', '3.13', '3.13 and 4.2'],
  '3.13': ['back', 'back', 'back', '', '', '', '', '4.2'],
  '4.0': ['back', 'back', 'back', 'back', '', '', '', '4.2'],
  '4.1': ['back', 'back', 'back', 'back', 'back', '', '', '4.2'],
  '4.2': ['back', 'back', 'back', 'back', 'back', 'back', '', ''],
  '4.3': ['back', 'back', 'back', 'back', 'back', 'back', 'back', ''],
};

const folder = mkdtempSync(join(tmpdir(), 'brokers-tests-'));
const client = join(folder, 'rabbitmq-node');
const asked = join(folder, 'asked');
// Reports that nothing blocks the upgrade, and records which conditions were checked.
const CLIENT = `#!/bin/sh
echo "$3" >'${asked}'
`;
writeFileSync(client, CLIENT, { mode: 0o755 });
const script = nodeScript('rabbitmq-upgrade-check')
  .text.replaceAll('/opt/brokers/bin/rabbitmq-node', client)
  .replace('. "${0%/*}/rabbitmq-release"', 'release=$RUNNING');

afterAll(() => {
  rmSync(folder, { recursive: true });
});

function argumentsOf(to: string): readonly string[] {
  const broker = {
    version: RabbitMqVersion.of(to),
    files: [],
    secrets: [],
    ports: [],
  };
  return brokerService('orders-1', broker).operations.upgrade?.slice(2) ?? [];
}

/**
 * Runs the upgrade check on a node of release `from`. Returns its error message, or undefined if the node may
 * be upgraded to `to`.
 */
function rejection(from: string, to: string): string | undefined {
  writeFileSync(asked, '');
  const options = { encoding: 'utf8', env: { ...process.env, RUNNING: from } } as const;
  const { status, stderr } = spawnSync('bash', ['-c', script, 'script', ...argumentsOf(to)], options);
  return status === 0 ? undefined : stderr.trim();
}

/** Returns the conditions that the last upgrade check has tested. */
function conditions(): readonly string[] {
  return readFileSync(asked, 'utf8')
    .trim()
    .split(',')
    .filter((condition) => condition !== '')
    .sort();
}

function expected(from: string, to: string, way: string): string | undefined {
  if (way === '') return undefined;
  const each = way.includes(' ') ? 'after each' : 'there';
  const reason =
    way === 'back'
      ? NO_WAY_BACK
      : `go to ${way} first, enable all stable feature flags ${each}, then to ${to}`;
  return `RabbitMQ ${from} cannot be upgraded to ${to}: ${reason}`;
}

describe('an upgrade', () => {
  it.each(
    SERIES.flatMap((from) => SERIES.map((to, index) => [from, to, WAYS[from]?.[index] ?? '?'] as const)),
  )('from %s to %s goes by %j', (from, to, way) => {
    // The last release of a series that is known today.
    const running = `${from}.18`;
    expect(rejection(running, to)).toBe(expected(running, to, way));
  });

  it.each([
    ['3.10', '3.11', ['feature_flags']],
    ['3.11', '3.12', ['feature_flags']],
    ['3.12', '3.13', ['feature_flags']],
    ['3.13', '4.0', OUT_OF_3],
    ['3.13', '4.1', [...OUT_OF_3, 'no_small_frames']],
    ['3.13', '4.2', [...OUT_OF_3, 'no_small_frames']],
    ['4.0', '4.1', ['feature_flags', 'no_small_frames']],
    ['4.0', '4.2', ['feature_flags', 'no_small_frames']],
    ['4.1', '4.2', ['feature_flags']],
    ['4.2', '4.3', ['feature_flags', 'khepri', 'no_transients']],
    ['4.3', '4.4', ['feature_flags']],
    ['4.4', '4.5', ['feature_flags']],
    ['4.3', '4.3', []],
    ['4.4', '4.4', []],
  ])('from %s to %s checks the cluster for %j', (from, to, wanted) => {
    expect(rejection(`${from}.18`, to)).toBeUndefined();
    expect(conditions()).toEqual(wanted);
  });

  it.each(['4.0', '4.3'])(
    'to %s has no rule for 4.4, which would change the plans of existing clusters',
    (to) => {
      expect(argumentsOf(to).filter((rule) => rule.includes('4.4'))).toEqual([]);
    },
  );

  it('describes the upgrade path in one sentence', () => {
    expect(rejection('4.0.5', '4.3')).toBe(
      'RabbitMQ 4.0.5 cannot be upgraded to 4.3: go to 4.2 first, enable all stable feature flags there, then to 4.3',
    );
  });

  it.each([
    ['4.3.5', '4.3.6'],
    ['4.3.6', '4.3.6'],
    ['4.3.6', '4.3'],
    ['4.3', '4.3.6'],
    ['4.2.0', '4.3.6'],
    ['3.11.18', '3.12'],
    ['3.13.7', '4.2.9'],
    // An image with a custom tag.
    ['latest', '4.3'],
  ])('from %s to %s is possible', (from, to) => {
    expect(rejection(from, to)).toBeUndefined();
  });

  it.each([
    ['4.3.6', '4.3.5', NO_WAY_BACK],
    ['4.3.10', '4.3.9', NO_WAY_BACK],
    ['4.4.1', '4.4.0', NO_WAY_BACK],
    ['4.2.9', '4.4', 'go to 4.3 first, enable all stable feature flags there, then to 4.4'],
    ['3.13.7', '4.4', 'go to 4.2 and 4.3 first, enable all stable feature flags after each, then to 4.4'],
    ['4.4.1', '4.3', 'there is no in-place upgrade path: move the messages to a new cluster instead'],
    ['4.5.0', '4.4', 'there is no in-place upgrade path: move the messages to a new cluster instead'],
    ['5.0.1', '4.3', 'there is no in-place upgrade path: move the messages to a new cluster instead'],
    ['3.11.17', '3.12', 'go to 3.11.18 or a later release of 3.11 first'],
    ['3.9.29', '4.3', 'there is no in-place upgrade path: move the messages to a new cluster instead'],
  ])('from %s to %s is rejected', (from, to, reason) => {
    expect(rejection(from, to)).toBe(`RabbitMQ ${from} cannot be upgraded to ${to}: ${reason}`);
  });

  it.each([
    ['4.4.1', '4.5', undefined],
    ['4.4.1', '5.0.1', undefined],
    ['4.5.0', '4.6', undefined],
    ['4.3.6', '4.5', 'go to 4.4 first, enable all stable feature flags there, then to 4.5'],
    ['4.0.5', '5.0', 'go to 4.2, 4.3 and 4.4 first, enable all stable feature flags after each, then to 5.0'],
  ])('from %s to %s, which is not known here, follows the newest series: %s', (from, to, reason) => {
    expect(rejection(from, to)).toBe(
      reason === undefined ? undefined : `RabbitMQ ${from} cannot be upgraded to ${to}: ${reason}`,
    );
  });
});

it.each([
  ['3.12', undefined],
  ['4.0', 'message_containers'],
  ['4.2', 'message_containers'],
  ['4.3', 'rabbitmq_4.2.0'],
  ['4.4', 'rabbitmq_4.3.0'],
  ['4.5', 'rabbitmq_4.4.0'],
])('data have a feature flag of the earliest series that may become %s: %s', (series, flag) => {
  expect(requiredFlag(series)).toBe(flag);
});
