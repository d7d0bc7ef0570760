// Runs the programs of the images backup, exporter and monitoring, in containers without a network.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildSpecFor, RECIPES_FOLDER } from '../../lib/images/recipes';
import { must, run } from '../../scripts/command';
import { ROOT } from '../../scripts/load';
import { provideBase, provideSeries } from '../e2e/support/test-images';

const SERIES = { backup: '0.19', exporter: '1.11', monitoring: '1.151' };
type Kind = keyof typeof SERIES;

const DATA = join(__dirname, 'sidecar-data');
/** The files that a build needs from each official image, as in that image's own Dockerfile. */
const OFFICIAL_FILES: Readonly<Record<string, readonly string[]>> = {
  RESTIC: ['/etc/passwd', '/usr/bin/restic'],
  NODE_EXPORTER: ['/etc/passwd', '/bin/node_exporter'],
  REDIS_EXPORTER: ['/etc/nsswitch.conf', '/redis_exporter'],
  VICTORIA_METRICS: ['/etc/passwd', '/victoria-metrics-prod'],
  VMALERT: ['/etc/passwd', '/vmalert-prod'],
  ALERTMANAGER: ['/etc/passwd', '/bin/alertmanager', '/bin/amtool'],
};

async function runDocker(args: readonly string[], input = ''): Promise<string> {
  const { code, stdout, output } = await run('docker', args, { input });
  expect(code, output).toBe(0);
  return stdout.trim();
}

async function readData(kind: Kind, action: string): Promise<string> {
  const script = `mkdir /data; base64 -d | tar -xzC /data\n${readFileSync(join(DATA, 'data.sh'), 'utf8')}`;
  const image = await provideSeries(SERIES[kind], kind);
  return runDocker(
    ['run', '--rm', '--interactive', '--network=none', image, 'bash', '-ec', script, 'data.sh', action],
    readFileSync(join(DATA, '6828eb98.tar.gz'), 'base64'),
  );
}

async function build(name: string, args: readonly string[], dockerfile = ''): Promise<string> {
  const tag = `cdktf-brokers-test/${name.toLowerCase()}:${process.pid}`;
  onTestFinished(async () => {
    await run('docker', ['rmi', tag]);
  });
  await runDocker(['build', '--force-rm', `--tag=${tag}`, ...args], dockerfile);
  return tag;
}

describe('data from the images of 6828eb98', () => {
  it('has a repository that restic writes to, checks and restores from', async () => {
    expect(await readData('backup', 'read_backup')).toBe('saved');
  });

  it('has all its samples', async () => {
    expect(JSON.parse(await readData('monitoring', 'read_metrics'))).toMatchObject({
      values: Array.from({ length: 1000 }, (_, index) => (1000 + index) ** 2 % 997),
    });
  });

  it('keeps Alertmanager from sending an alert that is silenced, or was already sent', async () => {
    const received = await readData('monitoring', 'read_alerts');
    expect(new Set(received.match(/(?<="alertname":")\w+/g))).toEqual(new Set(['New']));
  });
});

it('creates one usable repository when four hosts begin in the same folder at once', async () => {
  const settings = { group: 'mq', product: '', file: '', hosts: 4, format: 1, everySeconds: 60, keep: 1 };
  const target = { repositories: '/target', folder: '/target', options: [], variables: {}, byRole: false };
  const script = `mkdir -p /target /etc/backup /etc/brokers/secrets; cat >/etc/backup/settings.json
    cd /etc/brokers/secrets; echo test-key >backup-key
    for _ in 1 2 3 4; do python3 -Bc 'from backup_schedule import *; provide_repository(Repository())' & done; wait
    ls -A /target; ls /target/mq/keys | wc -l; restic --repo /target/mq --password-file backup-key --quiet check`;
  const options = ['--rm', '--interactive', '--network=none', `--volume=${ROOT}/lib:/source:ro`];
  const path = '--env=PYTHONPATH=/source/backup/node:/source/core/node';
  const image = await provideSeries(SERIES.backup, 'backup');
  const input = JSON.stringify({ ...settings, ...target, rank: 1 });
  expect(await runDocker(['run', ...options, path, image, 'bash', '-ec', script], input)).toBe('mq\n1');
});

it.each([
  ['backup', ['restic']],
  ['exporter', ['prometheus-node-exporter', 'prometheus-redis-exporter']],
  ['monitoring', ['victoria-metrics', 'vmalert', 'alertmanager', 'amtool']],
] as const)(
  'builds %s from the official images without compiling, and with licences',
  async (kind, commands) => {
    const base = await provideBase('trixie');
    const args = [`--build-arg=BASE=${base}`, '--build-arg=GO_MIRROR=off'];
    for (const name of Object.keys(buildSpecFor('test', { kind, version: SERIES[kind] }).programs ?? {})) {
      const copies = (OFFICIAL_FILES[name] ?? []).map((path) => `COPY --from=${base} /usr/bin/echo ${path}`);
      args.push(`--build-arg=${name}=${await build(name, ['-'], ['FROM scratch', ...copies].join('\n'))}`);
    }
    const image = await build(kind, [...args, join(RECIPES_FOLDER, kind)]);
    const start = ['run', '--rm', '--network=none', '--user=nobody', image];
    for (const command of commands) expect(await must('docker', ...start, command, 'copied')).toBe('copied');
    const licenses = ['/usr/share/doc/cdktf-brokers/NOTICE', '/usr/share/common-licenses/Apache-2.0'];
    expect(await must('docker', ...start, 'cat', ...licenses)).toMatch(/Copyright[^]*END OF TERMS/);
  },
);
