import { load } from '../../scripts/load';

interface Resource {
  readonly kind: string;
  readonly id: string;
  readonly name: string;
}

describe('versions', () => {
  it.each([
    ['20.9.0', true],
    ['20.10.1', true],
    ['22.0.0', true],
    ['20.8.9', false],
    ['18.20.4', false],
  ])('%s is 20.9.0 or newer: %s', async (version, expected) => {
    const { isAtLeast } = await load<{ isAtLeast: (have: string, wanted: string) => boolean }>('system');
    expect(isAtLeast(version, '20.9.0')).toBe(expected);
  });

  it.each([
    ['rabbitmq:4.3.5', '4.3'],
    ['registry.example.com:5000/brokers/rabbitmq:4.1.2-management', '4.1'],
    ['rabbitmq:v3.13.7', '3.13'],
    ['registry.example.com:5000/rabbitmq', undefined],
    ['rabbitmq:latest', undefined],
    ['rabbitmq@sha256:0123', undefined],
  ])('stand in the tag of %s: %s', async (image, expected) => {
    const { versionInTag } = await load<{ versionInTag: (image: string) => string | undefined }>('images');
    expect(versionInTag(image)).toBe(expected);
  });
});

describe('leftovers', () => {
  const resources: Resource[] = [
    { kind: 'container', id: 'c1', name: 'rabbitmq-1' },
    { kind: 'container', id: 'c2', name: 'rabbitmq-2' },
    { kind: 'volume', id: 'rabbitmq-1-data', name: 'rabbitmq-1-data' },
  ];
  const state = {
    resources: [{ instances: [{ attributes: { id: 'c1' } }] }, { instances: [{ attributes: {} }, {}] }, {}],
  };
  const resourcesModule = () =>
    load<{
      unknownTo: (state: object | undefined, resources: readonly Resource[]) => Resource[];
      summary: (resources: readonly Resource[]) => string;
    }>('resources');

  it('are what the state does not know', async () => {
    const { unknownTo } = await resourcesModule();
    expect(unknownTo(state, resources).map(({ id }) => id)).toEqual(['c2', 'rabbitmq-1-data']);
    expect(unknownTo(undefined, resources)).toHaveLength(3);
    const network = (id: string): Resource => ({ kind: 'network', id, name: 'brokers' });
    const beside = (id: string): string[] =>
      unknownTo(state, [...resources, network(id)]).map((each) => each.id);
    // The agent creates the containers, so those on a network that is in the state count as known.
    expect(beside('c1')).toEqual(['rabbitmq-1-data']);
    expect(beside('n1')).toEqual(['c2', 'rabbitmq-1-data', 'n1']);
  });

  it('are summed up by kind', async () => {
    const { summary } = await resourcesModule();
    expect(summary(resources)).toBe('2 containers, 1 volume');
  });
});

describe('cdktf', () => {
  const local = { BROKERS_SKIP_PROVIDER_LOCK: '1' };
  it.each([
    [['deploy', 'local'], local, ['deploy', 'local', '--skip-provider-lock']],
    [['diff', 'local', '--skip-provider-lock'], local, ['diff', 'local', '--skip-provider-lock']],
    [['output', 'local'], local, ['output', 'local', '--skip-provider-lock']],
    [['synth'], local, ['synth']],
    [['deploy', 'local'], {}, ['deploy', 'local']],
  ])('%j with %j is called with %j', async (args, environment, expected) => {
    const { cdktfArguments } = await load<{
      cdktfArguments: (args: string[], environment: object) => string[];
    }>('cdktf-arguments');
    expect(cdktfArguments(args, environment)).toEqual(expected);
  });

  it.each([
    [['deploy', 'prod', '--auto-approve'], false, { TF_INPUT: '0' }],
    [['diff', 'prod'], false, { TF_INPUT: '0' }],
    [['deploy', 'prod', '--auto-approve'], true, {}],
    [['deploy', 'prod'], false, {}],
  ])(
    '%j waits for no variable where nobody can answer (a terminal: %s)',
    async (args, terminal, expected) => {
      const { answersFor } = await load<{
        answersFor: (args: string[], isTerminal: boolean) => object;
      }>('cdktf-arguments');
      expect(answersFor(args, terminal)).toEqual(expected);
    },
  );
});

it('credentials are given by the names that a state in OSS is read by, where the provider would take them', async () => {
  const { credentialsByOldNames } =
    await load<Record<'credentialsByOldNames', (variables: object) => object>>('credentials');
  const variables = {
    ALIBABA_CLOUD_ACCESS_KEY_ID: 'LTAI-1',
    ALIBABA_CLOUD_ACCESS_KEY_SECRET: 'x',
    ALIBABA_CLOUD_PROFILE: 'staging',
    ALICLOUD_PROFILE: 'prod',
    // The provider does not assume a role that is given only by this variable.
    ALIBABA_CLOUD_ROLE_ARN: 'acs:ram::1:role/other',
  };
  expect(credentialsByOldNames(variables)).toEqual({
    ALICLOUD_ACCESS_KEY: 'LTAI-1',
    ALICLOUD_SECRET_KEY: 'x',
  });
});

it('an OpenTofu that cannot read the stacks is rejected with the version to install', async () => {
  const { assertRecent } = await load<{ assertRecent: (release: string) => unknown }>('terraform');
  expect(() => assertRecent('OpenTofu v1.9.1')).toThrow('need OpenTofu 1.10 or newer, got OpenTofu v1.9.1');
  for (const release of ['OpenTofu v1.10.0', 'Terraform v1.7.5'])
    expect(() => assertRecent(release)).not.toThrow();
});
