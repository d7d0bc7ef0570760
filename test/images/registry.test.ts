import { ArchitecturePuller } from '../../lib/images/architectures';
import { buildSpecFor } from '../../lib/images/recipes';
import { isImageMissing, pullPushed } from '../../lib/images/registry';
import { CommandResult, Engine } from '../../lib/rollout/agent/engine/engine';

const NAME = 'example.com/mq/rabbitmq:4.3-0123';
const IMAGE = {
  ...{ name: NAME, pulls: true, mirrors: {}, pushCommand: 'images prod --push example.com/mq' },
  order: buildSpecFor('test', { kind: 'rabbitmq', version: '4.3' }),
};

/** An empty engine whose registry has the official image for amd64. */
class PullingEngine extends Engine {
  public override run(args: readonly string[]): Promise<CommandResult> {
    const isFound = args.at(-1) === `${NAME}-amd64` && !args.includes('{{.Architecture}}');
    return Promise.resolve({
      code: isFound ? 0 : 1,
      stdout: '["RABBITMQ_VERSION=4"]',
      stderr: 'manifest unknown',
    });
  }
}

function pull(architecture: string): Promise<string> {
  const engine = new PullingEngine();
  return pullPushed(engine, IMAGE, new ArchitecturePuller(engine, architecture, false), vi.fn());
}

it.each([
  [`manifest for ${NAME} not found: manifest unknown`, true],
  [`failed to resolve reference "${NAME}": ${NAME}: not found`, true],
  ['unknown: artifact mq/rabbitmq:4.3 not found', true],
  ['unauthorized: authentication required', false],
  ['toomanyrequests: slow down', false],
  ['exec: "docker-credential-pass": executable file not found in $PATH', false],
])('a pull that fails with %s means a missing image: %s', (stderr, isMissing) => {
  expect(isImageMissing(stderr)).toBe(isMissing);
});

describe('a pushed image for own servers', () => {
  it("is pulled for the servers' CPU", async () => {
    expect(await pull('amd64')).toBe(`${NAME}-amd64`);
  });

  it('fails with the push command if it is missing', async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    await Promise.all([
      expect(pull('arm64')).rejects.toThrow(`${IMAGE.pushCommand} --architecture arm64`),
      vi.runAllTimersAsync(),
    ]);
  });
});
