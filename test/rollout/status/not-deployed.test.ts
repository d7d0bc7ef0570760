/** Runs the real agents against an engine and a cloud that have no host. */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { AddressInfo } from 'node:net';
import { join } from 'node:path';
import * as state from '../../../lib/core/terraform/cli/stack-state';
import { stackStatus } from '../../../lib/rollout/status/stack-status';
import { statusText } from '../../../lib/rollout/status/status-text';
import { verdictOf } from '../../../lib/rollout/status/verdict';
import { createTestFolder } from '../../written-stack';
import { writeCluster } from './real-agents';

const EMPTY_ENGINE = `#!/bin/sh
case "$*" in *inspect*|*exec*) echo 'Error: No such container' >&2; exit 1 ;; esac
`;
const OTHER_CLUSTER = {
  resources: [{ mode: 'managed', instances: [{ attributes: { name: 'billing-1' } }] }],
};

beforeEach(async () => {
  const folder = createTestFolder();
  writeFileSync(join(folder, 'docker'), EMPTY_ENGINE, { mode: 0o755 });
  vi.stubEnv('PATH', folder);
  const cloud = createServer((_, response) => response.end('{"Instances":{"Instance":[]}}'));
  onTestFinished(() => void cloud.close());
  await once(cloud.listen(0, '127.0.0.1'), 'listening');
  vi.stubEnv('ALIBABA_CLOUD_ENDPOINT_ECS', `http://127.0.0.1:${(cloud.address() as AddressInfo).port}`);
  vi.stubEnv('ALICLOUD_ACCESS_KEY', 'key');
  vi.stubEnv('ALICLOUD_SECRET_KEY', 'secret');
});

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

/** Returns a state with the arguments of each resource of the stack in `directory`. */
function renderDeployedState(directory: string): string {
  const { resource } = JSON.parse(readFileSync(join(directory, 'cdk.tf.json'), 'utf8')) as {
    resource: object;
  };
  const isStored = (key: string): boolean => !['//', 'provisioner', 'lifecycle'].includes(key);
  return JSON.stringify({ resources: [{ mode: 'managed', resource }] }, (key, value: unknown) =>
    isStored(key) ? value : undefined,
  );
}

describe.each(['Docker', 'ECS', 'shared ECS'] as const)('a cluster without any host on %s', (platform) => {
  it.each([
    ['there is no state', ''],
    ['the state has only another cluster', JSON.stringify(OTHER_CLUSTER)],
  ])('is not deployed if %s', async (_, text) => {
    const directory = writeCluster(platform);
    vi.spyOn(state, 'readState').mockResolvedValue(text);
    const groups = await stackStatus(directory);
    const { code, advice } = verdictOf(groups, 'prod');
    expect(statusText(groups, { advice })).toBe('orders is not deployed\n\nTo deploy: npx cdktf deploy prod');
    expect(code).toBe(1);
  });

  it('is out of service if the state has it', async () => {
    const directory = writeCluster(platform);
    vi.spyOn(state, 'readState').mockResolvedValue(renderDeployedState(directory));
    expect((await stackStatus(directory))[0]).toMatchObject({ state: 'out of service', isAbsent: true });
  });

  it('is out of service if the state cannot be read', async () => {
    const directory = writeCluster(platform);
    vi.spyOn(state, 'readState').mockRejectedValue(new Error('access denied'));
    expect((await stackStatus(directory))[0]).toMatchObject({ state: 'out of service' });
  });
});
