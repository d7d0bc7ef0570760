import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connectAsync, IClientOptions, MqttClient } from 'mqtt';
import { Connection } from 'rabbitmq-client';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import {
  IssuedCertificate,
  issueClientCertificate,
  issueServerCertificate,
} from '../../lib/command/certificates/issue';
import { PortSpec } from '../../lib/core/model/hosts/service';
import { eventually, must, run } from '../../scripts/command';
import { TelemetrySettings } from '../../test/e2e/apps/telemetry';
import { evaluate } from '../../test/e2e/support/broker';
import { containers } from '../../test/e2e/support/containers';
import { brokersOf } from '../../test/e2e/support/local-cluster';
import { Deployment } from '../../test/e2e/support/deployment';
import { shownCertificate } from '../../test/e2e/support/tls-client';
import { expire } from '../../test/rabbitmq/certificates';
import { copyFile } from 'node:fs/promises';

const PREFIX = 'e2e-telemetry';
const BROKER = `${PREFIX}-rabbitmq-1`;
const serverName = 'mq.example.com';
const ODD_SECRET = String.raw`q"uo\te ü€ ' $(x) %{y} #`;
const deployment = new Deployment<TelemetrySettings>(
  { prefix: PREFIX, subnet: '172.27.1.0/24', serverName, note: 'first ${line}' },
  'telemetry',
);
const folder = join(deployment.directory, 'certificates');
const read = (path: string): string => readFileSync(path, 'utf8');
const renew = (): IssuedCertificate =>
  issueServerCertificate({ folder, name: 'telemetry', hosts: [serverName] });
const fingerprintOf = ({ certificate }: IssuedCertificate): string =>
  new X509Certificate(read(certificate)).fingerprint256;
const clients: MqttClient[] = [];
let server: IssuedCertificate;
let analytics: URL;
let ports: readonly PortSpec[];
let addresses: readonly string[];

const trust = (): { ca: string; servername: string; host: string } => ({
  ca: read(server.authority.certificate),
  servername: serverName,
  host: analytics.hostname,
});

async function device(issued?: IssuedCertificate, more: IClientOptions = {}): Promise<MqttClient> {
  const pair = issued === undefined ? {} : { cert: read(issued.certificate), key: read(issued.key) };
  const options = {
    ...trust(),
    ...pair,
    protocolVersion: 5,
    reconnectPeriod: 0,
    connectTimeout: 120_000,
    port: 8883,
    ...more,
  } as const;
  const client = await connectAsync(`mqtts://${options.host}:${options.port}`, options, false);
  clients.push(client.on('error', () => undefined));
  return client;
}

/** Waits for a line of the broker's log, and returns what `pattern` matches of it. */
const logged = (pattern: RegExp): Promise<string> =>
  eventually(String(pattern), 30, async () => pattern.exec(await must('docker', 'logs', BROKER))?.[0]);

const named = (name: string, options?: IClientOptions): Promise<MqttClient> =>
  device(issueClientCertificate({ folder, name }), options);

/** Reads the stream of a group from its beginning, until `count` messages have come. */
async function measurements(vhost: string, count: number, hostname = analytics.hostname): Promise<string[]> {
  const { port, username, password } = analytics;
  const connection = new Connection({
    hostname,
    port,
    username,
    password,
    vhost,
    tls: { ...trust(), host: hostname },
  });
  const seen: string[] = [];
  const channel = await connection.acquire();
  await channel.basicQos({ prefetchCount: 100 });
  await channel.basicConsume(
    { queue: 'measurements', arguments: { 'x-stream-offset': 'first' } },
    (message) => {
      seen.push(`${message.routingKey} ${String(message.body)}`);
    },
  );
  await eventually(`${count} measurements`, 30, () => Promise.resolve(seen.length >= count || undefined));
  await channel.close();
  await connection.close();
  return seen;
}

beforeAll(async () => {
  server = renew();
  writeFileSync(join(deployment.directory, 'odd-secret'), ODD_SECRET);
  await deployment.mustApply();
  const outputs = await deployment.outputs<{
    analytics: string;
    ports: readonly PortSpec[];
    addresses: string[];
  }>();
  ({ addresses } = outputs);
  analytics = new URL(outputs.analytics);
  ports = outputs.ports.filter(({ audience }) => audience !== 'group');
});

afterAll(async () => {
  await Promise.all(clients.map((client) => client.endAsync(true)));
  await deployment.remove();
});

describe('the example of telemetry', () => {
  it('listens on the ports that it declares, and on no plain one', async () => {
    const listeners =
      '[P || {listener, _, N, _, _, P, _} <- rabbit_networking:node_listeners(node()), N =/= clustering]';
    const open = JSON.parse(await evaluate(BROKER, `lists:usort(${listeners}).`)) as number[];
    expect(open).toEqual([5551, 5671, 8883, 15_671, 15_691]);
    expect(ports.map(({ from }) => from).sort((one, other) => one - other)).toEqual(open);
    expect(`${analytics.protocol}${analytics.port}`).toBe('amqps:5671');
  });

  it('keeps what a device publishes in the stream of its group', async () => {
    await (await named('device-7')).publishAsync('sensor/device-7/celsius', '21.5', { qos: 1 });
    await (await named('device-9')).publishAsync('sensor/device-9/celsius', '30.1', { qos: 1 });
    expect(await measurements('north', 1)).toEqual(['sensor.device-7.celsius 21.5']);
    expect(await measurements('south', 1)).toEqual(['sensor.device-9.celsius 30.1']);
  });

  it('keeps a device out of the topics of another', async () => {
    const client = await named('device-8');
    await client.subscribeAsync('command/device-8/#', { qos: 1 });
    await expect(client.subscribeAsync('sensor/#', { qos: 1 })).rejects.toThrow(/Not authorized/);
    const other = await named('device-8');
    other.publish('sensor/device-7/celsius', '99', { qos: 1 });
    await eventually('the broker closes the connection', 30, () =>
      Promise.resolve(!other.connected || undefined),
    );
    expect(await logged(/write access to topic 'sensor.device-7.celsius'.* refused.*/)).toContain('device-8');
  });

  it('accepts only clients with a certificate from its CA', async () => {
    await expect(device()).rejects.toThrow(/Bad User Name or Password/);
    const stranger = issueClientCertificate({
      folder: join(deployment.directory, 'other'),
      name: 'device-7',
    });
    await expect(device(stranger)).rejects.toThrow(/unknown ca|Couldn't connect/);
  });

  it('lets an AMQP client log in by its certificate', async () => {
    const { certificate, key } = issueClientCertificate({ folder, name: 'device-9' });
    const pair = join(deployment.directory, 'pair.pem');
    writeFileSync(pair, read(certificate) + read(key));
    await must('docker', 'cp', pair, `${BROKER}:/tmp/pair.pem`);
    const options =
      'auth_mechanism=external&certfile=/tmp/pair.pem&cacertfile=/tmp/pair.pem&verify=verify_none';
    const login = `{ok, To} = amqp_uri:parse("amqps://localhost:5671/south?${options}"),
      {ok, C} = amqp_connection:start(To), amqp_connection:close(C).`;
    await evaluate(BROKER, login);
    expect(await logged(/5671.*user 'device-9' authenticated and granted.*/)).toContain("vhost 'south'");
  });

  it('has the files and the term as they were given', async () => {
    const show = 'cd /etc/rabbitmq/own; stat -c "%a %U" *; cat *';
    expect(await must('docker', 'exec', BROKER, 'sh', '-c', show)).toBe(
      `640 rabbitmq\n400 rabbitmq\nfirst \${line}\n${ODD_SECRET}`,
    );
    const term = await evaluate(BROKER, 'io:format("~w", [application:get_env(rabbit, own_note, [])]).');
    // RabbitMQ reads a string of that file as bytes.
    expect(Buffer.from(JSON.parse(term.replace(/ok$/, '')) as number[]).toString()).toBe(ODD_SECRET);
  });
});

describe('a new certificate', () => {
  const shown = (): Promise<string[]> =>
    Promise.all(
      addresses.flatMap((host) =>
        ports.map(({ from }) => shownCertificate({ ...trust(), host, port: from })),
      ),
    );

  it.each<[string, (issued: IssuedCertificate) => Promise<void>, string]>([
    [
      'with the key of another',
      (issued) => copyFile(issueClientCertificate({ folder, name: 'other' }).key, issued.key),
      'tls.key must belong to the first certificate',
    ],
    ['that has expired', expire, 'tls is rejected: certificate has expired'],
  ])('%s is rejected, and the node keeps its own', async (_, spoil, message) => {
    const before = await shown();
    await spoil(renew());
    const { code, output } = await deployment.apply();
    expect(output.replace(/\s+/g, ' ')).toContain(message);
    expect(code).toBe(1);
    expect(await shown()).toEqual(before);
  });

  it('reaches every port without a restart or a cut connection', async () => {
    const [client, before] = [await named('device-7'), await containers([BROKER])];
    server = renew();
    deployment.change({ note: 'second' });
    await deployment.mustApply();
    expect(await shown()).toEqual(Array(3 * ports.length).fill(fingerprintOf(server)));
    await client.publishAsync('sensor/device-7/celsius', '22', { qos: 1 });
    expect(await measurements('north', 2)).toEqual([
      'sensor.device-7.celsius 21.5',
      'sensor.device-7.celsius 22',
    ]);
    expect(await containers([BROKER])).toEqual(before);
    const show = 'cd /etc/rabbitmq/own; stat -c "%a %U" note.txt; cat note.txt';
    expect(await must('docker', 'exec', BROKER, 'sh', '-c', show)).toBe('640 rabbitmq\nsecond');
  });

  it('leaves nothing to change, and no secret in what was written or printed', async () => {
    expect((await deployment.plan()).output).toContain('No changes.');
    const out = join(deployment.directory, 'cdktf.out/stacks/local');
    const written = readdirSync(out, { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.json'))
      .map((path) => read(join(out, path)));
    const all = [...written, deployment.transcript, await must('docker', 'logs', BROKER)].join('\n');
    expect(all).toContain('BEGIN CERTIFICATE');
    expect(all).not.toContain(read(server.key).split('\n')[2]);
    expect(written.join('\n') + deployment.transcript).not.toContain('uo\\');
  });
});

describe('three nodes', () => {
  /** Connects to the vhost `south` until the end of the test. */
  async function administrator(host: string): Promise<Connection> {
    const { password } = await deployment.outputs<{ password: string }>();
    const login = { username: 'administrator', password, vhost: 'south' };
    const connection = new Connection({ hostname: host, port: 5671, ...login, tls: { ...trust(), host } });
    onTestFinished(() => connection.close());
    await once(connection, 'connection');
    return connection;
  }

  /** Publishes the name of each of `hosts` through it. Expects those names at the end of the stream. */
  async function expectMeasured(hosts: readonly string[], port: number): Promise<void> {
    for (const host of hosts) {
      const client = await named('device-9', { host, port });
      await client.publishAsync(`sensor/device-9/${port}`, host, { qos: 1 });
      await client.endAsync();
    }
    await expect
      .poll(async () => (await measurements('south', hosts.length, hosts[0])).slice(-hosts.length), {
        timeout: 30_000,
      })
      .toEqual(hosts.map((host) => `sensor.device-9.${port} ${host}`));
  }

  it('each admit a device by its certificate, and fill one stream', () => expectMeasured(addresses, 8883));

  it('keep the commands of a device that is away, and deliver them on another node', async () => {
    const [first = '', second = '', third = ''] = addresses;
    const session = { clientId: 'meter', clean: false, properties: { sessionExpiryInterval: 600 } };
    const before = await named('device-9', { ...session, host: second });
    await before.subscribeAsync('command/device-9/#', { qos: 1 });
    await before.endAsync();
    const commands = Array.from({ length: 300 }, (_, index) => `command ${index}`);
    const publisher = (await administrator(first)).createPublisher({ confirm: true });
    for (const command of commands)
      await publisher.send(
        { exchange: 'amq.topic', routingKey: 'command.device-9.set', durable: true },
        command,
      );
    await publisher.close();
    const received: string[] = [];
    await named('device-9', {
      ...session,
      host: third,
      // A listener for messages could be added too late for the first ones.
      customHandleAcks: (_topic, message, _packet, acknowledge) => {
        received.push(String(message));
        acknowledge(0);
      },
    });
    await expect.poll(() => received, { timeout: 60_000 }).toEqual(commands);
  });

  it('see the addresses of AMQP clients behind two proxies, which also forward MQTT', async () => {
    // The proxies go first, or Docker would forward their queries for the brokers' names.
    onTestFinished(async () => {
      await run('docker', ['kill', `${PREFIX}-front-1`, `${PREFIX}-front-2`]);
    });
    await deployment.outputOf({ hasProxies: true });
    const { proxies } = await deployment.outputs<{ proxies: string[] }>();
    const hosts = proxies.map((endpoint) => endpoint.replace(/:5671$/, ''));
    expect(hosts).toHaveLength(2);
    // Each proxy picks the node with the fewest connections.
    for (const host of [...hosts, ...hosts, ...hosts]) await administrator(host);
    const list = `[inet:ntoa(Address) || Pid <- rabbit_networking:local_connections(),
      {peer_host, Address} <- rabbit_reader:info(Pid, [peer_host])].`;
    for (const broker of brokersOf(PREFIX))
      expect((await evaluate(broker, list)).match(/[\d.]{7,}/g), broker).toEqual([
        '172.27.1.1',
        '172.27.1.1',
      ]);
    for (const port of [8884, 8883]) await expectMeasured(hosts, port);
    await deployment.succeeds('status');
  });
});
