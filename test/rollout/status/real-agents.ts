import { TerraformStack } from 'cdktf';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { DockerPlatform, RabbitMqCluster } from '../../../lib';
import * as state from '../../../lib/core/terraform/cli/stack-state';
import { groupAgents } from '../../../lib/rollout/stack/stack-agents';
import { PLATFORMS } from '../../core/terraform/platforms';
import { ROOT } from '../../docs/repository';
import { createTestFolder, writeStack } from '../../written-stack';

/** Synthesises the cluster `orders` with the real agents, and returns the stack's folder. */
export function writeCluster(name: keyof typeof PLATFORMS): string {
  vi.spyOn(state, 'readStateIds').mockResolvedValue({ instances: ['i-0', 'i-1', 'i-2'], owners: ['ours'] });
  vi.stubEnv('HOME', createTestFolder());
  const directory = writeStack((app) => {
    const stack = new TerraformStack(app, 'prod');
    const platform = PLATFORMS[name](stack, 'platform');
    const orders = new RabbitMqCluster(stack, 'orders', { platform });
    if (platform instanceof DockerPlatform) platform.publish(orders, { amqp: 5672 });
    return stack;
  });
  // A synth of the sources copies agents that are not bundled.
  const built = join(
    ROOT,
    'dist/lib',
    name.endsWith('ECS') ? 'alicloud' : name.toLowerCase(),
    'agent/main.js',
  );
  for (const { program } of groupAgents(directory)) copyFileSync(built, join(directory, program));
  return directory;
}
