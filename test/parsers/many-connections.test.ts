import { once } from 'node:events';
import { connect, Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { renderHaproxy } from '../../lib/proxy/config/haproxy';
import { renderListenOptions } from '../../lib/rabbitmq/config/listen-options';
import { must } from '../../scripts/command';
import { provideSeries } from '../e2e/support/test-images';
import { until } from './proxy-container';
import { startProxy } from './proxy-host';
import { Broker } from './rabbitmq-broker';

const network = `many-connections-${process.pid}`;
const PLACE = { network, floating: '172.31.81.20', own: '172.31.81.21', other: '172.31.81.22' };
const PLUGINS = ['rabbitmq_mqtt', 'rabbitmq_stomp', 'rabbitmq_stream'] as const;
const FILES = {
  '/etc/rabbitmq/enabled_plugins': `[${PLUGINS.join()}].`,
  '/etc/rabbitmq/rabbitmq.conf': renderListenOptions(PLUGINS, []),
};
/** Lists each listener's backlog, and the defaults that it no longer has. */
const COMPARE = `fun(_) -> io_lib:format("~w", [[{proplists:get_value(backlog, Now), Defaults -- Now}
  || App <- [rabbit, ${PLUGINS.join()}], {ok, Now} <- [application:get_env(App, tcp_listen_options)],
     {ok, [{_, _, Keys}]} <- [file:consult(code:where_is_file(atom_to_list(App) ++ ".app"))],
     {env, Env} <- Keys, {tcp_listen_options, Defaults} <- Env]]) end`;

beforeAll(() => must('docker', 'network', 'create', '--subnet=172.31.81.0/24', network));
afterAll(() => must('docker', 'network', 'rm', network));

async function startBroker(series: string): Promise<Broker> {
  const options = ['--init', `--network=${network}`, '--env=RABBITMQ_NODENAME=rabbit@mq-1'];
  const broker = await Broker.start('mq-1', FILES, options, await provideSeries(series));
  onTestFinished(() => broker.remove());
  return broker;
}

async function openConnections(count: number): Promise<readonly Socket[]> {
  const sockets = Array.from({ length: count }, () => connect(5672, PLACE.own).resume());
  for (const socket of sockets) socket.on('error', () => undefined);
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
  });
  await Promise.all(sockets.map((socket) => once(socket, 'connect')));
  return sockets;
}

it.each(['3.10', '4.0', '4.3'])('RabbitMQ %s gets long backlogs, and keeps its defaults', async (series) => {
  const broker = await startBroker(series);
  expect(await broker.evaluate(COMPARE)).toBe(`[${Array(4).fill('{4096,[{backlog,128}]}').join()}]`);
});

it('a proxy keeps a broker that is too busy to accept its clients, and warns near its limit', async () => {
  const broker = await startBroker('4.3');
  const servers = [{ name: 'mq-1', address: broker.address, port: 5672 }];
  const config = renderHaproxy({
    listeners: [{ name: 'amqp', port: 5672, mode: 'tcp', servers, maxConnections: 2500 }],
    health: { port: 8405, allowFrom: [PLACE.own, PLACE.floating] },
  });
  const proxy = await startProxy(PLACE, config, { 'statistics-password': 'test' });
  onTestFinished(() => proxy.remove());
  const warn = () => proxy.exec('/opt/brokers/bin/proxy-warnings');
  await until('the proxy', 60, async () => (await proxy.exec('/opt/brokers/bin/proxy-ready')).code === 0);

  const paused = await broker.exec(
    'sh',
    '-c',
    'kill -STOP $(grep -ls ^beam /proc/[0-9]*/comm | cut -d/ -f3)',
  );
  expect(paused.code).toBe(0);
  const sockets = await openConnections(1999);
  // Three checks time out within 9 s.
  await sleep(11_000);
  expect(await proxy.logs()).not.toContain('is DOWN');
  expect(sockets.filter(({ closed }) => closed)).toHaveLength(0);

  expect(await warn()).toMatchObject({ code: 0, stdout: '' });
  await openConnections(1);
  expect((await warn()).stdout).toMatch(/^listener amqp has 2000 of 2500 connections\..*\n$/);
});
