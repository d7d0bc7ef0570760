import { HostSpec } from '../../lib/core/model/hosts/host';
import { Secret } from '../../lib/core/secret';
import { agentService, createdContainer } from './agent-view';
import { group, host, one, platformIn, Resources, resourcesOf, service, stack, volumesIn } from './fixture';
import { REPAIRS } from '../../lib/rollout/delivery/shown-group';

/** A host with two services, whose files, scripts and secrets differ. */
function pair(name: string, address = '172.29.0.11'): HostSpec {
  const s = host(name, { address });
  const [file] = service().files;
  if (file === undefined) throw new Error('the service has no file');
  return {
    ...s,
    services: [
      service({ name: 'broker', scripts: [{ name: 'start', text: 'broker\n' }] }),
      service({
        name: 'exporter',
        environment: { ROLE: 'exporter' },
        volumes: [
          { name: 'cache', mountPath: '/cache' },
          { name: 'pool', mountPath: '/pool', shared: true },
        ],
        files: [{ ...file, text: 'other\n' }],
        scripts: [{ name: 'start', text: 'exporter\n' }],
      }),
    ],
  };
}

function placed(): Resources {
  const s = stack();
  const secret = Secret.generate(s, 'word');
  platformIn(s).place(() => {
    const [broker, exporter] = pair('app-1').services;
    if (broker === undefined || exporter === undefined) throw new Error('a service is missing');
    const services = [broker, { ...exporter, secrets: [{ name: 'word', secret }] }];
    return group({ ...pair('app-1'), services });
  });
  return resourcesOf(s);
}

describe('several services of a host', () => {
  it('are containers of their own in the network of one that holds the address', async () => {
    const resources = placed();
    const broker = await createdContainer(resources, 'app-1', 'broker');
    expect(broker.arguments).toEqual(
      expect.arrayContaining(['--name=app-1-broker', '--network=container:app-1']),
    );
    expect(broker.arguments.filter((argument) => /^--(ip|hostname)=/.test(argument))).toEqual([]);
    expect(broker.holder).toEqual(
      expect.arrayContaining(['--name=app-1', '--hostname=app-1', '--ip=172.29.0.11', '--cap-drop=ALL']),
    );
    expect(broker.holder.filter((argument) => /^--(env|volume|cap-add)=/.test(argument))).toEqual([]);
  });

  it('have their own settings, files, scripts, secrets and volumes', async () => {
    const resources = placed();
    const [broker, exporter] = ['broker', 'exporter'].map((name) => agentService(resources, 'app-1', name));
    expect(broker?.settings.volumes).toEqual({ 'app-1-broker-data': '/data' });
    expect(exporter?.settings.volumes).toEqual({ 'app-1-exporter-cache': '/cache', pool: '/pool' });
    expect(exporter?.settings.environment).toEqual({ ROLE: 'exporter' });
    const conf = '/etc/brokers/delivered/etc/app.conf';
    expect([broker, exporter].map((each) => each?.delivered[conf])).toEqual([
      'motd = ${x} %{y}\n',
      'other\n',
    ]);
    expect([broker, exporter].map((each) => each?.scriptTexts)).toMatchObject([
      { start: 'broker\n' },
      { start: 'exporter\n' },
    ]);
    const secretsOf = async (name: string): Promise<string[]> =>
      Object.keys((await createdContainer(resources, 'app-1', name)).files).filter((path) =>
        path.includes('/secrets/'),
      );
    expect(await secretsOf('broker')).toEqual([]);
    expect(await secretsOf('exporter')).toEqual(['/etc/brokers/secrets/word']);
    expect(volumesIn(resources)).toEqual(['app-1-broker-data', 'app-1-exporter-cache', 'pool']);
  });

  it('leave the cluster before their volumes are deleted, when one is removed from the host', () => {
    expect(one(placed(), 'terraform_data', 'members')['triggers_replace']).toEqual({
      hosts: ['app-1'],
      services: { 'app-1': ['broker', 'exporter'] },
    });
    const s = stack();
    platformIn(s).place(() => group(host('app-1')));
    expect(one(resourcesOf(s), 'terraform_data', 'members')['triggers_replace']).toEqual({
      hosts: ['app-1'],
    });
  });

  it('are looked for by the names of all containers', () => {
    const resources = placed();
    const triggersOf = (step: string): unknown => one(resources, 'terraform_data', step)['triggers_replace'];
    const names = '["app-1","app-1-broker","app-1-exporter"';
    expect(triggersOf('preflight-checks')).toHaveProperty('containers', expect.stringContaining(`${names}]`));
    expect(triggersOf('roll-out')).toHaveProperty(
      [REPAIRS],
      expect.stringContaining(`${names},"app.starter"]`),
    );
  });

  it.each<[string, (a: HostSpec, b: HostSpec) => readonly HostSpec[]]>([
    ['first', (a, b) => [a, b]],
    ['last', (a, b) => [b, a]],
  ])('reject a host that is named like one of their containers, when it is the %s one', (_, order) => {
    const other = host('app-1-broker', { address: '172.29.0.12' });
    const [first, last] = order(other, pair('app-1'));
    if (first === undefined || last === undefined) throw new Error('two hosts are needed');
    const platform = platformIn(stack());
    platform.place(() => ({ ...group(first), name: 'one' }));
    expect(() => platform.place(() => ({ ...group(last), name: 'other' }))).toThrow(
      'stack/docker: host name app-1-broker is used twice: rename one group',
    );
    expect(() => platformIn(stack()).place(() => group(first, last))).toThrow(
      'host name app-1-broker is used twice',
    );
  });
});
