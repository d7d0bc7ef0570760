import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { nodeScript } from '../../lib/core/node/script';

const ENABLED = '/etc/rabbitmq/enabled_plugins';
const DECLARED = '[rabbitmq_management].\n';
const BY_HAND = '[rabbitmq_management,rabbitmq_shovel].\n';

interface Facts {
  readonly enabled: string;
  /** @default rabbitmq, as after `rabbitmq-plugins` */
  readonly owner?: string;
  /** @default DECLARED */
  readonly declared?: string;
  /** What an earlier start or deploy has recorded. @default nothing */
  readonly kept?: string;
  /** What was declared before the running deploy. @default nothing */
  readonly previous?: string;
  /** @default false */
  readonly isNewContainer?: boolean;
}

/** Does what the start of a container does, and returns the plugins that the broker then reads. */
function start({
  enabled,
  owner = 'rabbitmq',
  declared = DECLARED,
  kept = '',
  previous = '',
  isNewContainer,
}: Facts): string {
  const root = mkdtempSync(join(tmpdir(), 'brokers-plugins-'));
  onTestFinished(() => {
    rmSync(root, { recursive: true });
  });
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(root + path), { recursive: true });
    writeFileSync(root + path, text);
  };
  const script = nodeScript('rabbitmq-kept-plugins').text.replace(/(?<=[= ])\/(?:etc|var)\//g, `${root}$&`);
  const rooted = script.replace('delivered$enabled', `delivered${ENABLED}`);
  const run = (action: string): unknown =>
    execFileSync('bash', ['-c', `stat() { echo ${owner}; }; chown() { :; }\n${rooted}`, '', action]);
  write(ENABLED, enabled);
  write(`/etc/brokers/delivered${ENABLED}`, declared);
  write('/var/lib/rabbitmq/kept-plugins', kept);
  write('/var/lib/rabbitmq/previous-plugins', previous);
  if (isNewContainer !== true) write('/etc/brokers/installed', '');
  run('record');
  write(ENABLED, declared);
  run('enable');
  return readFileSync(root + ENABLED, 'utf8');
}

it.each<[string, Facts, string]>([
  ['keeps a shovel plugin', { enabled: BY_HAND }, BY_HAND],
  ['also for its extension', { enabled: '[rabbitmq_shovel_management].' }, BY_HAND],
  ['keeps federation', { enabled: '[rabbitmq_federation].', declared: '[].\n' }, '[rabbitmq_federation].\n'],
  ['keeps no other plugin', { enabled: '[rabbitmq_mqtt,rabbitmq_federation_common].' }, DECLARED],
  ['nor one that was disabled again', { enabled: '[].', kept: 'rabbitmq_shovel\n' }, DECLARED],
  ['nor one that was removed from the code', { enabled: BY_HAND, owner: 'root' }, DECLARED],
  [
    'except federation, until the deploy has ended its links',
    { enabled: DECLARED, owner: 'root', previous: '[rabbitmq_federation,rabbitmq_shovel].' },
    '[rabbitmq_management,rabbitmq_federation].\n',
  ],
  ['nor one of the image', { enabled: BY_HAND, isNewContainer: true }, DECLARED],
  [
    'leaves one that is declared by now',
    { enabled: BY_HAND, declared: '[rabbitmq_shovel].\n' },
    '[rabbitmq_shovel].\n',
  ],
  [
    'keeps it in a new container',
    { enabled: '[].', kept: 'rabbitmq_shovel\n', isNewContainer: true },
    BY_HAND,
  ],
  [
    'and after an interrupted deploy',
    { enabled: DECLARED, owner: 'root', kept: 'rabbitmq_shovel\n' },
    BY_HAND,
  ],
])('a start %s', (_, facts, expected) => {
  expect(start(facts)).toBe(expected);
});
