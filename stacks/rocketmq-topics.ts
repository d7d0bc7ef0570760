import { ISecret } from '../lib/core/model/secret';
import { HaproxyListener } from '../lib/proxy/haproxy-listener';
import { RocketMqCluster } from '../lib/rocketmq/cluster';
import { APP_NAME } from './logins';

/** Declares topics for plain messages, each with a consumer group of its name, and a user who may use all topics and groups. */
export function declareTopics(cluster: RocketMqCluster, topics: readonly string[], password: ISecret): void {
  for (const topic of topics) {
    cluster.addTopic(topic);
    cluster.addConsumerGroup(topic);
  }
  cluster.addUser(APP_NAME, { password });
  cluster.addAcl(APP_NAME, { topics: ['*'], consumerGroups: ['*'], actions: ['Pub', 'Sub', 'Get'] });
}

/** Listeners for clients: the port of the proxies for gRPC, and that for the remoting protocol. */
export function listenersOf({
  grpcPort,
  remotingPort,
}: RocketMqCluster): readonly { readonly name: string; readonly targetPort: number }[] {
  return [
    { name: 'grpc', targetPort: grpcPort },
    { name: 'remoting', targetPort: remotingPort },
  ];
}

/** The same for a `HaproxyPair`. */
export function haproxyListenersOf(cluster: RocketMqCluster): readonly HaproxyListener[] {
  return listenersOf(cluster).map((listener) =>
    HaproxyListener.tcp(
      cluster,
      // Proxies tell each other late who consumes, and each shares the queues out among those that it knows: clients go to one proxy.
      listener.targetPort === cluster.remotingPort ? { ...listener, balance: 'first' } : listener,
    ),
  );
}
