import { checkPushed, ImageChecks } from '../../../../lib/alicloud/agent/images/image-checks';
import { IMachine } from '../../../../lib/machine/agent/machine';

const PUSH = 'images prod --push example.com';
const PRIVATE = "pull access denied, repository does not exist or may require 'docker login'";
const io = { print: vi.fn() };

function checksOf(keepsSource = false, login = '@'): ImageChecks {
  const containers = [{ machine: 'mq-1', container: 'rabbitmq' }];
  return {
    images: [{ name: 'example.com/official', kind: 'rabbitmq', keepsSource, containers }],
    registry: { pushCommand: PUSH, login, pullScript: '' },
  };
}

/** Returns a machine without a registry login that runs Debian's build. */
function machineOf(pullError = ''): IMachine {
  const outputs = [
    [/^# ecs-service-image/, 'previous'],
    [/REGISTRY_USER/, '@'],
    [/history.*previous/, 'ARG DEBIAN_MIRROR'],
  ] as const;
  const exec: IMachine['exec'] = (command) =>
    Promise.resolve({
      code: command.startsWith('# pull') && pullError !== '' ? 1 : 0,
      stdout: outputs.find(([pattern]) => pattern.test(command))?.[1] ?? '',
      stderr: pullError,
    });
  return { name: 'mq-1', exec } as IMachine;
}

describe('an image in a registry', () => {
  it.each(['manifest unknown', PRIVATE])('must be pushed after: %s', async (error) => {
    await expect(checkPushed(checksOf(), [machineOf(error)], io)).rejects.toThrow(PUSH);
  });

  it.each(['unauthorized', PRIVATE])(
    'is left to a roll-out with new credentials after: %s',
    async (error) => {
      await checkPushed(checksOf(false, 'me@example.com'), [machineOf(error)], io);
      expect(io.print).toHaveBeenLastCalledWith(expect.stringContaining(error));
    },
  );

  it('may have another source only with imageSource', async () => {
    await checkPushed(checksOf(), [machineOf()], io);
    await expect(checkPushed(checksOf(true), [machineOf(PRIVATE)], io)).rejects.toThrow(
      "add the line imageSource: 'debian'",
    );
  });
});
