import { groupControl } from '../../lib/docker/agent/docker-hosts';
import { CommandResult, Engine } from '../../lib/rollout/agent/engine/engine';
import { DeclaredHost } from '../../lib/rollout/agent/request';
import { IServiceControl } from '../../lib/rollout/rules/control';
import { AGENT_GROUP, AGENT_SETTINGS, FakeEngine } from './fake-engine';

const NO_ANSWER = { code: 1, stderr: 'Cannot connect to the Docker daemon. Is it running?\n' };

function serviceOn(engine: Engine, ...hosts: readonly DeclaredHost[]): IServiceControl {
  const group = hosts.length === 0 ? AGENT_GROUP : { ...AGENT_GROUP, hosts };
  const service = groupControl(engine, group).hosts[0]?.services[0];
  if (service === undefined) throw new Error('the group has no service');
  return service;
}

/** An engine with a running container. `others` supplies further responses. */
function running(others: (line: string) => Partial<CommandResult> | undefined): FakeEngine {
  return new FakeEngine(
    (line) => others(line) ?? (line.startsWith('inspect') ? { stdout: 'running 0 0 now\n' } : undefined),
  );
}

describe('a service whose engine does not respond', () => {
  const service = serviceOn(new FakeEngine(() => NO_ANSWER));

  it('is not assumed to be absent, because it would then be recreated', async () => {
    await expect(service.inspect()).rejects.toThrow(
      'the Docker engine does not answer: Cannot connect to the Docker daemon. Is it running?',
    );
  });

  it.each([
    ['app-10\napp-1-a\n', { presence: 'absent' }],
    ['app-10\napp-1\n', { message: 'the Docker engine does not answer: some words' }],
  ])(
    'is absent only if the list %j does not contain it, whatever error the engine prints',
    async (stdout, outcome) => {
      const engine = new FakeEngine((line) =>
        line.startsWith('ps ') ? { stdout } : { code: 1, stderr: 'some words' },
      );
      const found: unknown = await serviceOn(engine)
        .inspect()
        .catch((error: unknown) => error);
      expect(found).toMatchObject(outcome);
    },
  );

  it('is waited for, like one that is not ready', async () => {
    expect(await service.ready({ without: [] })).toContain('the Docker engine does not answer');
    expect(await service.whyDown()).toBeUndefined();
  });

  it('is not treated as having vetoed its stop', async () => {
    await expect(service.mayStop?.()).rejects.toThrow('the Docker engine does not answer');
  });
});

describe('a service that is asked whether it may stop', () => {
  const rejected = { code: 1, stderr: 'queue orders would lose its majority\n' };
  const asked = (line: string): boolean => line.startsWith('exec app-1 may-stop');

  it('must not stop if its script says no', async () => {
    const engine = running((line) => (asked(line) ? rejected : undefined));
    expect(await serviceOn(engine).mayStop?.()).toEqual({
      answer: 'no',
      reason: 'queue orders would lose its majority',
    });
  });

  it('may stop if its container has exited meanwhile, since otherwise no deploy could repair it', async () => {
    const engine = running((line) => {
      if (asked(line)) return { code: 1, stderr: 'Error response from daemon: Container 1 is not running\n' };
      return line.startsWith('inspect') ? { stdout: 'exited 1 0 now\n' } : undefined;
    });
    expect(await serviceOn(engine).mayStop?.()).toEqual({ answer: 'yes' });
  });
});

describe("a service's readiness check", () => {
  it('reports that it is starting until its files are installed, whatever its script says', async () => {
    const engine = running((line) => {
      if (line.startsWith('exec app-1 test -e')) return { code: 1 };
      return line.startsWith('exec app-1 ready') ? { code: 1, stderr: 'line 7: no such file\n' } : undefined;
    });
    expect(await serviceOn(engine).ready({ without: [] })).toBe('is starting');
  });

  it('reports that it is starting if its container was created during the check', async () => {
    const stderr = 'Error response from daemon: No such container: app-1\n';
    const engine = running((line) => (line.startsWith('exec app-1 ready') ? { code: 1, stderr } : undefined));
    expect(await serviceOn(engine).ready({ without: [] })).toBe('is starting');
  });

  it("reports its script's result once its files are installed", async () => {
    const engine = running((line) =>
      line.startsWith('exec app-1 ready') ? { code: 1, stderr: 'too early\n' } : undefined,
    );
    expect(await serviceOn(engine).ready({ without: [] })).toBe('too early');
  });
});

describe('a host', () => {
  const settings = JSON.stringify(AGENT_SETTINGS);
  const [first] = AGENT_GROUP.hosts;
  if (first === undefined) throw new Error('the group has no host');
  const several = {
    ...first,
    services: first.services.flatMap((service) => ['a', 'b'].map((name) => ({ ...service, name }))),
  };

  it.each([
    ['app-1', first, ''],
    ['app-1', several, 'app-1-a\n'],
    ['app-1-a', several, 'app-1\n'],
  ])('names the deploy if a restart finds that %s has been removed', async (name, host, stdout) => {
    const engine = new FakeEngine((line) => {
      if (line.startsWith('ps ')) return { stdout };
      return line.endsWith(` ${name}`) ? { code: 1, stderr: 'No such container' } : undefined;
    });
    await expect(serviceOn(engine, host).restart()).rejects.toThrow(
      `there is no container ${name}. To recreate it: npx cdktf deploy ${AGENT_GROUP.stack}`,
    );
  });

  it("gives the engine's reason if an existing container cannot be restarted", async () => {
    const engine = new FakeEngine((line) =>
      line.startsWith('ps ') ? { stdout: 'app-1\n' } : { code: 1, stderr: 'no space left' },
    );
    await expect(serviceOn(engine).restart()).rejects.toThrow('cannot be restarted: no space left');
  });

  const inspecting = (container: string, answer: string): FakeEngine =>
    running((line) => {
      if (!line.startsWith('inspect') || line.includes('ExitCode')) return undefined;
      return line.endsWith(` ${container}`) ? { stdout: answer } : { code: 1 };
    });

  it.each([
    ['restarting', { presence: 'down' }],
    ['running', { message: expect.stringContaining('no exec') as string }],
  ])('that fails a command of its inspection, and is %s then, gives %j', async (state, outcome) => {
    const [host] = AGENT_GROUP.hosts;
    assert(host);
    const operations = { ready: ['ready'], restartCause: ['cause'] };
    const services = host.services.map((each) => ({ ...each, operations }));
    let hasCrashed = false;
    const engine = running((line) => {
      if (line.includes('ExitCode')) return hasCrashed ? { stdout: `${state} 1 0 now` } : undefined;
      if (line.startsWith('inspect'))
        return { stdout: `running\nnet 2026-12-18T10:00:00Z ${host.address} \napp\n${settings}` };
      if (hasCrashed) return { code: 1, stderr: 'no exec' };
      hasCrashed = line.endsWith(' cause');
      return hasCrashed ? { stdout: 'a setting' } : undefined;
    });
    const found: unknown = await serviceOn(engine, { ...host, services })
      .inspect()
      .catch((error: unknown) => error);
    expect(found).toMatchObject(outcome);
  });

  it('does not move to another address, which other hosts would not know', async () => {
    const at = (address: string): FakeEngine =>
      inspecting('app-1', `running\nnet 2026-12-18T10:00:00Z ${address} \napp\n${settings}`);
    await expect(serviceOn(at('172.29.0.21')).inspect()).rejects.toThrow(
      'cannot change its address from 172.29.0.21 to 172.29.0.11: set the option `addresses` of app to the current addresses of its hosts',
    );
    expect(await serviceOn(at('172.29.0.11')).inspect()).toMatchObject({ presence: 'running', settings: [] });
  });

  it('cannot gain a second service, because its data would move', async () => {
    const engine = inspecting('app-1', `4f true 2026-12-18T10:00:00Z 172.29.0.11 \n${settings}`);
    await expect(serviceOn(engine, several).inspect()).rejects.toThrow(
      'was deployed with a main service, and would not find its data after this change. Keep isMain: true on its first service',
    );
  });

  it('cannot go from several services to one', async () => {
    const engine = inspecting('app-1', 'running\nnet 2026-12-18T10:00:00Z 172.29.0.11 \napp\n');
    await expect(serviceOn(engine).inspect()).rejects.toThrow(
      'was deployed without a main service, and would not find its data after this change. Keep isMain: false on its first service',
    );
  });
});

describe('the query for values that a restart would lose', () => {
  function listLost(result: Partial<CommandResult>): Promise<readonly string[]> | undefined {
    const hosts = AGENT_GROUP.hosts.map((host) => ({
      ...host,
      services: host.services.map((each) => ({
        ...each,
        operations: { ready: ['ready'], lostByRestart: ['lost'] },
      })),
    }));
    const engine = running((line) => (line.endsWith(' lost') ? result : undefined));
    return groupControl(engine, { ...AGENT_GROUP, hosts }).listLostByRestart?.('app-1', 'app');
  }

  it('fails if the server does not answer, so that it is not restarted', async () => {
    await expect(listLost({ code: 69, stderr: 'no answer\n' })).rejects.toThrow('no answer');
  });
});
