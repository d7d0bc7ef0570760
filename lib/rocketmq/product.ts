import { Product } from '../core/model/product';
import { pythonProgram } from '../core/node/program';
import { assertUserName } from './declarations/names';
import { OPTIONS } from './options.generated';
import { ROCKETMQ_PORTS } from './ports';
import { RocketMqVersion } from './version';

export const ROCKETMQ: Product<RocketMqVersion> = {
  kind: 'rocketmq',
  title: 'RocketMQ',
  defaultVersion: RocketMqVersion.V5_5,
  readyTimeoutSeconds: 300,
  endpoint: { port: ROCKETMQ_PORTS.grpcProxy },
  clients: [
    { name: 'grpc', port: ROCKETMQ_PORTS.grpcProxy, reach: 'any' },
    // Each proxy shares the queues out among the consumers that it knows, and learns of others late.
    { name: 'remoting', port: ROCKETMQ_PORTS.remotingProxy, reach: 'first', advertised: true },
  ],
  commands: () => ({
    tools: { mqadmin: pythonProgram('rocketmq-drill', 'mqadmin') },
    drill: pythonProgram('rocketmq-drill'),
  }),
  tls: {
    options: OPTIONS.RocketMqTls,
    refusalOf: ({ betweenNodes }) =>
      betweenNodes &&
      'RocketMQ replicates only over plain TCP, got tls.betweenNodes: leave it out, and keep the hosts in a network that you trust',
  },
  assertUserName,
};
