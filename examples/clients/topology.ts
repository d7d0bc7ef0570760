// Declares what the clients in this folder publish to and consume from. Use it in a stack:
//
// ```ts
// const cluster = new RabbitMqCluster(stack, 'orders', { ... });
// declareShop(cluster);
// ```
import { RabbitMqCluster } from 'cdktf-brokers';
import { DELAYS_SECONDS, RETRIES_SECONDS } from './delays';

const DAY_MILLISECONDS = 86_400_000;

/** A cluster, or any other group of brokers. */
type Brokers = Pick<RabbitMqCluster, 'addExchange' | 'addQueue' | 'addBinding' | 'version'>;

/** Declares the exchanges, queues and bindings of `shop.*`. */
export function declareShop(brokers: Brokers): void {
  declareEvents(brokers);
  declareOrders(brokers);
  declareDelays(brokers);
  // Any number of priorities needs a classic queue. It is on one node, and unavailable while that node is
  // down.
  brokers.addQueue('shop.priority', { type: 'classic', maxPriority: 10 });
  // Where the order matters: one consumer works, and the next one takes over when it dies.
  brokers.addQueue('shop.ledger', { singleActiveConsumer: true });
  brokers.addQueue('shop.backlog', { maxLength: 1000 });
  brokers.addQueue('shop.archive', {
    type: 'classic',
    ...(brokers.version.lazyQueues ? { lazy: true } : {}),
  });
}

/** An exchange that loses nothing: unroutable messages are kept and reported. */
function declareEvents(brokers: Brokers): void {
  brokers.addExchange('shop.events', { alternateExchange: 'shop.unroutable' });
  brokers.addExchange('shop.unroutable', { type: 'fanout' });
  brokers.addQueue('shop.unroutable.backup');
  // Warnings expire after a day. The messages themselves stay in the backup queue.
  brokers.addQueue('shop.unroutable.warning', {
    messageTtlMilliseconds: DAY_MILLISECONDS,
    maxLength: 10_000,
    overflow: 'drop-head',
  });
  brokers.addBinding({ source: 'shop.unroutable', destination: 'shop.unroutable.backup' });
  brokers.addBinding({ source: 'shop.unroutable', destination: 'shop.unroutable.warning' });
}

/** A work queue, a queue for parked messages, and one queue for each retry delay. */
function declareOrders(brokers: Brokers): void {
  brokers.addExchange('shop.dead', { type: 'fanout' });
  brokers.addQueue('shop.dead');
  brokers.addBinding({ source: 'shop.dead', destination: 'shop.dead' });
  brokers.addQueue('shop.orders', { deadLetterExchange: 'shop.dead', maxLength: 1_000_000 });
  brokers.addBinding({ source: 'shop.events', destination: 'shop.orders', routingKey: 'order' });
  for (const seconds of RETRIES_SECONDS) {
    brokers.addQueue(`shop.orders.retry.${seconds}s`, {
      messageTtlMilliseconds: seconds * 1000,
      deadLetterExchange: '',
      deadLetterRoutingKey: 'shop.orders',
    });
  }
}

/**
 * One exchange per delay. A message published to it reaches `shop.events` later, with its own routing key.
 */
function declareDelays(brokers: Brokers): void {
  for (const seconds of DELAYS_SECONDS) {
    const name = `shop.delay.${seconds}s`;
    brokers.addExchange(name, { type: 'fanout' });
    brokers.addQueue(name, {
      messageTtlMilliseconds: seconds * 1000,
      deadLetterExchange: 'shop.events',
    });
    brokers.addBinding({ source: name, destination: name });
  }
}
