import { DockerProvider, DockerProviderConfig } from '@cdktf/provider-docker/lib/provider';
import { Testing } from 'cdktf';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Images } from '../../lib/core/images';
import { AgentGroup } from '../../lib/docker/agent/request';
import { resolveEngine } from '../../lib/docker/docker-contexts';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { DockerPlatformProps } from '../../lib/docker/docker-platform-props';
import { groupAgents } from '../../lib/rollout/stack/stack-agents';
import { errorOf } from '../error-of';
import { group, host, IMAGES, stack } from './fixture';

const ROOTLESS = 'unix:///run/user/1000/docker.sock';
const REMOTE = 'tcp://engine.example.com:2376';
let home: string;

const idOf = (name: string): string => createHash('sha256').update(name).digest('hex');

/** Writes Docker's configuration with two contexts, of which `remote` has certificates. */
function configure(folder: string, currentContext?: string): void {
  for (const [name, Host] of Object.entries({ rootless: ROOTLESS, remote: REMOTE })) {
    const meta = join(folder, 'contexts/meta', idOf(name));
    mkdirSync(meta, { recursive: true });
    writeFileSync(join(meta, 'meta.json'), JSON.stringify({ Name: name, Endpoints: { docker: { Host } } }));
  }
  mkdirSync(join(folder, 'contexts/tls', idOf('remote'), 'docker'), { recursive: true });
  writeFileSync(join(folder, 'config.json'), JSON.stringify({ currentContext }));
}

/**
 * Returns the engines that a platform's provider and agent have in a plan. An agent without one follows the
 * current context, as the `docker` command does.
 */
function engines(props: Pick<DockerPlatformProps, 'engine'> = {}, own?: DockerProviderConfig): object {
  const of = stack();
  const given = own === undefined ? {} : { provider: new DockerProvider(of, 'own', own) };
  new DockerPlatform(of, 'docker', {
    subnet: '172.29.0.0/24',
    images: Images.onEngine(IMAGES),
    ...props,
    ...given,
  }).place(() => group(host('app-1')));
  const folder = join(Testing.fullSynth(of), 'stacks', of.node.id);
  const { provider, data } = JSON.parse(readFileSync(join(folder, 'cdk.tf.json'), 'utf8')) as {
    provider: { docker: Record<string, string>[] };
    data: { external: Record<string, { program: string[] }> };
  };
  const query = Object.values(data.external).find(({ program }) => program[2] === 'docker-engine');
  const found: Record<string, unknown> = {
    ...(query && resolveEngine('DockerPlatform', query.program[3], process.env)),
  };
  const evaluate = ([name, value]: [string, string]): [string, unknown] => {
    const [, member] = /^\$\{lookup\(data\.external\.[\w-]+\.result, "(\w+)", null\)\}$/.exec(value) ?? [];
    return [name, member === undefined ? value : found[member]];
  };
  const [{ engine, context } = {}] = groupAgents(folder).map(({ request }) => request as AgentGroup);
  return {
    provider: provider.docker.map((each) => Object.fromEntries(Object.entries(each).map(evaluate))),
    agent: { engine, context },
  };
}

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'home-'));
  for (const name of ['DOCKER_HOST', 'DOCKER_CONTEXT', 'DOCKER_CONFIG']) vi.stubEnv(name, undefined);
  vi.stubEnv('HOME', home);
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true });
});

describe('provider and agent', () => {
  const USUAL = { provider: [{}], agent: {} };
  const WITH_ROOTLESS = { provider: [{ host: ROOTLESS }], agent: {} };

  it.each([undefined, '', 'default'])('use the default engine with the context %j', (name) => {
    expect(engines()).toEqual(USUAL);
    configure(join(home, '.docker'), name);
    expect(engines()).toEqual(USUAL);
  });

  it('follow the current context, also with a provider that names no engine', () => {
    configure(join(home, '.docker'), 'rootless');
    expect(engines()).toEqual(WITH_ROOTLESS);
    expect(engines({}, {})).toEqual(WITH_ROOTLESS);
  });

  it('take the certificates of a context, from the folder that DOCKER_CONFIG names', () => {
    configure(join(home, 'other'), 'remote');
    vi.stubEnv('DOCKER_CONFIG', join(home, 'other'));
    expect(engines()).toEqual({
      provider: [{ host: REMOTE, cert_path: join(home, 'other/contexts/tls', idOf('remote'), 'docker') }],
      agent: {},
    });
  });

  it('prefer DOCKER_CONTEXT to the current context, and DOCKER_HOST to both', () => {
    configure(join(home, '.docker'), 'remote');
    vi.stubEnv('DOCKER_CONTEXT', 'rootless');
    expect(engines()).toEqual(WITH_ROOTLESS);
    vi.stubEnv('DOCKER_HOST', ROOTLESS);
    expect(engines()).toEqual(USUAL);
  });

  it("prefer the program's engine to the current context", () => {
    configure(join(home, '.docker'), 'rootless');
    const named = { provider: [{ host: REMOTE }], agent: { engine: REMOTE } };
    expect(engines({ engine: REMOTE })).toEqual(named);
    expect(engines({ engine: REMOTE }, {})).toEqual(named);
    expect(engines({}, { host: REMOTE })).toEqual(named);
    expect(engines({}, { context: 'remote' })).toEqual({
      provider: [{ context: 'remote' }],
      agent: { context: 'remote' },
    });
  });

  it('reject a context that does not exist', () => {
    configure(join(home, '.docker'), 'gone');
    expect(errorOf(() => engines())).toContain('the Docker context must exist, got "gone"');
  });

  it.each([
    ['rootless', { DOCKER_HOST: REMOTE }, {}],
    ['rootless', {}, { engine: REMOTE }],
    ['default', {}, {}],
  ])(
    'reject DOCKER_CONTEXT=%s where only the provider would follow it (%j, %j)',
    (name, variables, props) => {
      configure(join(home, '.docker'));
      for (const [variable, value] of Object.entries({ ...variables, DOCKER_CONTEXT: name }))
        vi.stubEnv(variable, value);
      expect(errorOf(() => engines(props))).toMatch(
        new RegExp(`DOCKER_CONTEXT must .* got "${name}".*unset it`),
      );
    },
  );
});
