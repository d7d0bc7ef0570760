import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, must, run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { useProgram } from '../../test/e2e/engine/program';
import { anotherBuild } from '../../test/e2e/support/another-build';
import { Deployment } from '../../test/e2e/support/deployment';

const PREFIX = 'e2e-images';
const SUBNET = '172.30.79.0/24';
const PORT = 28_479;
const REGISTRY = 'e2e-login-registry';
const deployment = new Deployment({ prefix: PREFIX, subnet: SUBNET });
const config = mkdtempSync(join(tmpdir(), 'brokers-docker-config-'));
const password = randomBytes(16).toString('hex');

/** Has the layout of the official `haproxy`: its user and stop signal, and neither wget nor Keepalived. */
const HAPROXY = `${PREFIX}/haproxy:3.2`;
/** Has the `setpriv` of Alpine. */
const ALPINE = `${PREFIX}/rabbitmq:4.3-alpine`;
const EMPTY = `${PREFIX}/empty:1`;
const NO_PERL = `${PREFIX}/no-perl:3.2`;
const STAND_INS = {
  [NO_PERL]: 'RUN rm /usr/bin/perl',
  [HAPROXY]: 'RUN rm /usr/bin/wget /usr/sbin/keepalived\nSTOPSIGNAL SIGUSR1\nUSER haproxy',
  [EMPTY]: 'RUN rm /bin/sh',
};

/** Makes the next command deploy the constructs in `text`, which may use `stack`, `platform` and `name`. */
function declare(images: Readonly<Record<string, string>>, text: string): void {
  useProgram(
    deployment,
    `import { App, TerraformStack } from 'cdktf';
    import * as brokers from 'cdktf-brokers';
    const app = new App();
    const stack = new TerraformStack(app, 'local');
    const images = brokers.Images.fromRegistry(${JSON.stringify(images)});
    const platform = new brokers.DockerPlatform(stack, 'docker', { subnet: '${SUBNET}', images, networkName: '${PREFIX}-network', removalPolicy: 'delete' });
    const name = '${PREFIX}-group';
    ${text};
    app.synth();`,
  );
}

/** Returns the code for proxies that forward to their own health port. */
const proxies = (more: string): string =>
  `new brokers.HaproxyPair(stack, 'front', { platform, name, ${more} listeners: [
    brokers.HaproxyListener.tcp({ nodes: [{ name: 'own', address: '172.30.79.11' }] }, { name: 'web', port: 8080, targetPort: 8405 }),
  ] })`;

async function docker(args: readonly string[], input = ''): Promise<void> {
  const { code, output } = await run('docker', ['--config', config, ...args], { input });
  if (code !== 0) throw new Error(output);
}

beforeAll(async () => {
  const { proxy, rabbitmq } = engineImages();
  for (const [name, lines] of Object.entries(STAND_INS)) await anotherBuild(proxy, name, lines);
  await anotherBuild(rabbitmq, ALPINE, `COPY --from=${proxy} /usr/bin/busybox /usr/bin/setpriv`);
});

afterAll(async () => {
  await deployment.remove();
  await run('docker', ['rm', '--force', '--volumes', REGISTRY]);
  await run('docker', ['rmi', ALPINE, ...Object.keys(STAND_INS)]);
  rmSync(config, { recursive: true });
});

describe('an image that cannot work', () => {
  const product = (construct: string): string =>
    `new brokers.${construct}(stack, 'group', { platform, name })`;

  it.each([
    ['rabbitmq', ALPINE, product('RabbitMqCluster'), 'setpriv of util-linux'],
    ['proxy', HAPROXY, proxies(''), 'keepalived'],
    ['proxy', EMPTY, proxies(''), '/bin/sh'],
    [
      'kafka',
      engineImages().zookeeper,
      product('KafkaCluster'),
      'the user kafka, the archives in /opt/kafka/lib',
    ],
    [
      'valkey',
      HAPROXY,
      product('ValkeyReplication'),
      'the user valkey or redis, valkey-server or redis-server, valkey-cli or redis-cli',
    ],
  ])('is rejected for %s before anything is created: %s', async (kind, image, text, lacking) => {
    declare({ [kind]: image }, text);
    const { code, output } = await deployment.apply();
    expect(output).toContain(
      `image ${image} cannot be used for ${kind}: it is missing ${lacking}. Set images to another image`,
    );
    expect(code).toBe(1);
    expect(await deployment.leftovers()).toEqual([]);
  });
});

it('an image without Perl publishes a port, and the deploy warns that nothing keeps it open', async () => {
  declare(
    { proxy: NO_PERL },
    `platform.publish(${proxies('floatingAddress: false,')}, { web: '127.0.0.1:${PORT}' })`,
  );
  expect((await deployment.apply()).output).toContain('the port watchdog cannot run');
  expect((await fetch(`http://127.0.0.1:${PORT}/alive`)).status).toBe(200);
  expect((await deployment.plan()).output).toContain('No changes.');
  expect((await deployment.applyDestroy()).code).toBe(0);
});

describe('an image like the official haproxy, in a registry that needs credentials', () => {
  let image: string;
  const plain = (more = ''): void => {
    declare({ proxy: image }, proxies(`floatingAddress: false, ${more}`));
  };
  const logIn = (): Promise<void> =>
    docker(['login', '--username=user', '--password-stdin', image.split('/')[0] ?? ''], password);
  const answer = async (): Promise<number> => (await fetch('http://172.30.79.12:8080/alive')).status;

  beforeAll(async () => {
    const start = `perl -e 'print "user:", crypt($ENV{PASSWORD}, q($2b$05$) . "." x 22)' >/tmp/users && exec sh /etc/docker/registry/start.sh`;
    await must(
      'docker',
      ...['run', '--detach', `--name=${REGISTRY}`, '--publish=127.0.0.1::5000', `--env=PASSWORD=${password}`],
      ...['--env=REGISTRY_AUTH_HTPASSWD_REALM=test', '--env=REGISTRY_AUTH_HTPASSWD_PATH=/tmp/users'],
      ...['cdktf-brokers-simulator/registry:trixie', 'sh', '-c', start],
    );
    image = `${await must('docker', 'port', REGISTRY, '5000')}/team/haproxy:3.2`;
    await eventually('the registry takes the login', 30, () => logIn().then(() => true));
    await docker(['tag', HAPROXY, image]);
    await docker(['push', image]);
    await docker(['rmi', image]);
    await docker(['logout', image.split('/')[0] ?? '']);
    deployment.environment = { DOCKER_CONFIG: config };
  });

  afterAll(() => run('docker', ['rmi', '--force', image]));

  it('is rejected without the credentials, before anything is created', async () => {
    plain();
    const { code, output } = await deployment.apply();
    expect(output).toContain(`image ${image} cannot be pulled; check its name, and run \`docker login\``);
    expect(code).toBe(1);
    expect(await deployment.leftovers()).toEqual([]);
  });

  it('is pulled after `docker login`, and works without a virtual IP', async () => {
    await logIn();
    await deployment.mustApply();
    expect(await answer()).toBe(200);
    expect((await deployment.plan()).output).toContain('No changes.');
    expect(deployment.transcript).not.toContain(password);
  });

  it('takes a change by a reload', async () => {
    plain('reloadDrainSeconds: 1234,');
    expect((await deployment.apply()).output).toMatch(/-group-2: reloaded/);
    expect(await answer()).toBe(200);
  });

  it('is pulled again after its containers and the image were removed', async () => {
    await must('docker', 'rm', '--force', `${PREFIX}-group-1`, `${PREFIX}-group-2`);
    await must('docker', 'rmi', HAPROXY, image);
    await deployment.mustApply();
    expect(await answer()).toBe(200);
    expect((await deployment.plan()).output).toContain('No changes.');
  });
});
