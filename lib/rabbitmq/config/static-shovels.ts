import { erlangAtom, erlangBinary, erlangList, erlangString } from './erlang-term';

/** When a message is acknowledged to the source. */
export type ShovelAckMode = 'on-confirm' | 'on-publish' | 'no-ack';

/** A queue, or an exchange with a routing key. */
export type StaticShovelResource =
  | { readonly queue: string }
  | { readonly exchange: string; readonly routingKey?: string };

/** One side of a static shovel. */
export interface StaticShovelSide {
  /** URIs with placeholders for passwords. Each attempt to connect picks one at random. */
  readonly uris: readonly string[];
  readonly resource: StaticShovelResource;
}

/** A shovel that is defined in `advanced.config`. */
export interface StaticShovelConfig {
  readonly name: string;
  readonly source: Pick<StaticShovelSide, 'uris'> & { readonly queue: string };
  readonly destination: StaticShovelSide;
  readonly ackMode: ShovelAckMode;
  readonly reconnectDelaySeconds: number;
  readonly prefetchCount: number;
  readonly addForwardHeaders: boolean;
}

/**
 * Renders the static shovels as an Erlang list that is `indent` spaces in. A shovel looks for its queues and
 * exchanges and never creates them. It retries until they exist. Without any `declarations` it would not
 * start on 4.x (rabbitmq-server issue 14521).
 */
export function renderStaticShovels(shovels: readonly StaticShovelConfig[], indent: number): string {
  return erlangList(
    shovels.map((shovel) => renderShovel(shovel, indent + 2)),
    indent,
  );
}

function renderShovel(shovel: StaticShovelConfig, indent: number): string {
  const { source, destination } = shovel;
  const sides = indent + 2;
  const settings = [
    `{source, ${renderSide(source, [...sourceFields(source.queue), `{prefetch_count, ${shovel.prefetchCount}}`], sides)}}`,
    `{destination, ${renderSide(
      destination,
      [...destinationFields(destination.resource), `{add_forward_headers, ${shovel.addForwardHeaders}}`],
      sides,
    )}}`,
    `{ack_mode, ${shovel.ackMode.replace('-', '_')}}`,
    `{reconnect_delay, ${shovel.reconnectDelaySeconds}}`,
  ];
  return `{${erlangAtom(shovel.name)}, ${erlangList(settings, indent)}}`;
}

function renderSide(
  { uris }: Pick<StaticShovelSide, 'uris'>,
  fields: readonly string[],
  indent: number,
): string {
  const list = erlangList(uris.map(erlangString), indent + 2);
  return erlangList(['{protocol, amqp091}', `{uris, ${list}}`, ...fields], indent);
}

function sourceFields(queue: string): readonly string[] {
  return [`{declarations, [${passiveQueue(queue)}]}`, `{queue, ${erlangBinary(queue)}}`];
}

function destinationFields(resource: StaticShovelResource): readonly string[] {
  if ('queue' in resource) {
    const fields = `[{exchange, <<>>}, {routing_key, ${erlangBinary(resource.queue)}}]`;
    return [`{declarations, [${passiveQueue(resource.queue)}]}`, `{publish_fields, ${fields}}`];
  }
  const { exchange, routingKey } = resource;
  const key = routingKey === undefined ? '' : `, {routing_key, ${erlangBinary(routingKey)}}`;
  return [
    `{declarations, [{'exchange.declare', [{exchange, ${erlangBinary(exchange)}}, passive]}]}`,
    `{publish_fields, [{exchange, ${erlangBinary(exchange)}}${key}]}`,
  ];
}

function passiveQueue(queue: string): string {
  return `{'queue.declare', [{queue, ${erlangBinary(queue)}}, passive]}`;
}
