import { PublisherGroup, Site } from '../checker/clients';
import { addressOfHost } from '../checker/network-cut';
import { must, run } from '../../../scripts/command';
import { Outputs } from './deployment';
import { ask } from './management';
import { Access } from './traffic';

/**
 * Where the clients of a local stack connect. The default is the endpoint in its outputs, which may list
 * several addresses.
 */
export function siteOf(outputs: Access, endpoints = outputs.amqp_endpoint.split(',')): Site {
  return {
    endpoints,
    username: outputs.administrator_name,
    password: outputs.administrator_password,
  };
}

/** Where a broker itself accepts AMQP connections. */
export async function endpointOf(host: string): Promise<string> {
  return `${await addressOfHost(host)}:5672`;
}

/**
 * Returns one slow publisher per broker that connects only to that broker. This reveals messages that a
 * broker confirms while it is isolated.
 */
export function pinnedPublishers(
  outputs: Access,
  brokers: readonly string[],
  routingKey: string,
): Promise<PublisherGroup[]> {
  const pinned = brokers.map(async (host) => ({
    group: `publisher on ${host}`,
    site: siteOf(outputs, [await endpointOf(host)]),
    count: 1,
    routingKey,
    pinnedTo: host,
    messagesPerSecond: 20,
  }));
  return Promise.all(pinned);
}

/** Whether the broker of a host accepts AMQP connections. */
export async function accepts(host: string): Promise<boolean> {
  return (await run('docker', ['exec', host, '/opt/brokers/bin/rabbitmq-health'])).code === 0;
}

/** Counts the client connections of the broker with this management URL. */
export async function connectionsOf(outputs: Outputs, url = ''): Promise<number> {
  const path = '/api/overview?columns=object_totals.connections';
  const { object_totals } = await ask<{ object_totals: { connections: number } }>(outputs, url, path);
  return object_totals.connections;
}

/**
 * Counts the ready messages in all queues of one broker, without those delivered but not yet acknowledged.
 */
export async function messagesOf(host: string): Promise<number> {
  // Ask the queues directly, because the counts of `list_queues` are up to 5 s old for quorum queues.
  const ready = '[Ready || Queue <- rabbit_amqqueue:list(), {ok, Ready, _} <- [rabbit_amqqueue:stat(Queue)]]';
  return Number(await evaluate(host, `lists:sum(${ready}).`));
}

export function seconds(milliseconds: number): string {
  return `${(milliseconds / 1000).toFixed(1)} s`;
}

/** Evaluates Erlang expressions on the broker of a host. Resolves to what they print, and their value. */
export function evaluate(host: string, expressions: string): Promise<string> {
  return must('docker', 'exec', host, '/opt/brokers/bin/rabbitmq-eval', expressions);
}

/** Name and release of the broker on a host, e.g. `RabbitMQ 4.3.6`. */
export async function programOf(host: string): Promise<string> {
  return `RabbitMQ ${JSON.parse(await evaluate(host, 'rabbit_misc:version().')) as string}`;
}
