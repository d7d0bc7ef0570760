import { App, TerraformStack } from 'cdktf';
import { HaproxyListener, HaproxyPair, IPlatform, SshPlatform } from '../../lib';
import { DockerInput } from '../../lib/docker/agent/input';
import { assertUsable } from '../../lib/rollout/agent/engine/image-check';
import { requireMember } from '../../lib/rollout/agent/input';
import { parseSynthesisedInput } from '../../lib/rollout/stack/synthesised-input';
import { FakeEngine } from '../docker/fake-engine';
import * as docker from '../docker/fixture';

interface Step {
  readonly triggers_replace: unknown;
  readonly provisioner: readonly {
    readonly 'local-exec': { readonly environment: Record<string, string> };
  }[];
}

function addPair(stack: TerraformStack, platform: IPlatform, id: string, ports: readonly number[]): void {
  const servers = [{ name: 'mq', address: '10.9.0.1', port: 5672 }];
  const listeners = ports.map((port) =>
    HaproxyListener.of({ name: `port-${port}`, mode: 'tcp', port, servers }),
  );
  new HaproxyPair(stack, id, { platform, listeners });
}

function findStep(stack: TerraformStack, name: string): Step {
  const steps = Object.entries(docker.resourcesOf(stack)['terraform_data'] ?? {});
  return steps.find(([id]) => id.includes(name))?.[1] as unknown as Step;
}

describe('the open files of a pair with four listeners', () => {
  const ports = [5552, 5672, 15_674, 15_675];

  it("are checked by Docker's preflight, also beside a smaller pair with the same image", async () => {
    const stack = docker.stack();
    const platform = docker.platformIn(stack);
    addPair(stack, platform, 'front', ports);
    addPair(stack, platform, 'small', [5672]);
    const { provisioner } = findStep(stack, 'preflight-checks');
    const { images } = requireMember(
      parseSynthesisedInput<DockerInput>(provisioner[0]?.['local-exec'].environment ?? {}),
      'preflight',
    );
    const engine = new FakeEngine((line) =>
      line.includes('nofile') ? { code: 125 } : { stdout: '20000\n' },
    );
    await expect(Promise.all(images.map((image) => assertUsable(engine, image)))).rejects.toThrow(
      'HAProxy on front-1 needs a limit of 33200 open files, but the Docker engine allows at most 20000. ' +
        "Lower the sum of the listeners' maxConnections by at least 6600",
    );
  });

  it('are checked again on shared machines when they change', () => {
    const stack = new TerraformStack(new App(), 'messaging');
    addPair(
      stack,
      new SshPlatform(stack, 'servers', { machines: ['10.0.0.11', '10.0.0.12'] }),
      'front',
      ports,
    );
    expect(JSON.stringify(findStep(stack, 'prepare').triggers_replace)).toContain('33200 open files');
  });
});
