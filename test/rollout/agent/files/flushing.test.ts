// A power cut empties the files that have not been flushed.
import { execFileSync } from 'node:child_process';
import { nodeScript } from '../../../../lib/core/node/script';
import { DockerService } from '../../../../lib/docker/agent/docker-service';
import { assertUsable } from '../../../../lib/rollout/agent/engine/image-check';
import { SerialQueue } from '../../../../lib/rollout/agent/process/serial-queue';
import { loadCommand } from '../../../../lib/ssh/agent/saved-images';
import { AGENT_GROUP, FakeEngine } from '../../../docker/fake-engine';

/** Delivers a changed file to the first host. */
async function put(engine: FakeEngine): Promise<void> {
  for (const host of AGENT_GROUP.hosts.slice(0, 1)) {
    for (const service of host.services)
      await new DockerService(engine, AGENT_GROUP, host, service, new SerialQueue()).put();
  }
}

it('flushes delivered files before it installs them', async () => {
  const engine = new FakeEngine(() => ({ stdout: 'x' }));
  await put(engine);
  expect(engine.asked.slice(-3)).toEqual([
    'cp - app-1:/',
    'exec app-1 sync -f /opt/brokers',
    'exec app-1 /opt/brokers/bin/install-files',
  ]);
});

it('fails a delivery that cannot be flushed', async () => {
  const engine = new FakeEngine((line) =>
    line.includes(' sync ') ? { code: 1, stderr: 'I/O error' } : { stdout: 'x' },
  );
  await expect(put(engine)).rejects.toThrow('cannot flush the files to disk: I/O error');
});

it('flushes each image that it checks', async () => {
  const engine = new FakeEngine(() => undefined);
  await assertUsable(engine, { name: 'app', kind: 'app', needs: {} });
  expect(engine.with('run')).toEqual([expect.stringContaining('sync -f /')]);
});

it.each([
  [
    'an ECS machine pulls',
    nodeScript('host-bootstrap').text.replace(/^\. .*/m, 'REGISTRY_USER='),
    ['app'],
    'pull',
  ],
  ['a server receives', nodeScript('ssh-load-images').text, ['/dev/null', '', '0', 'app', 'app'], 'load'],
  ['a unit restores', loadCommand('shop', 'app')[2]?.replaceAll('/usr/bin/', ''), [], 'load'],
])('flushes an image that %s', (_, script, args, action) => {
  const fakes =
    'exec 3>&1; docker() { [ $1 != image ] && echo $1 >&3; }; sync() { echo sync; }; timeout() { shift; "$@"; }';
  const output = execFileSync('sh', ['-c', `${fakes}\n${script ?? ''}`, 'sh', ...args], { encoding: 'utf8' });
  expect(output).toBe(`${action}\nsync\n`);
});
