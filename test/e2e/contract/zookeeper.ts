import assert from 'node:assert';
import { ZooKeeperVersion } from '../../../lib';
import { FrugalZooKeeper } from '../apps/frugal-java';
import { roundTrip, zooKeeperClient } from '../traffic/zookeeper';
import { PATIENT } from '../zookeeper/deployed-ensemble';
import { Deployed, keepPlainPorts, Row, RunningServer } from './row';

const NODE = '/opt/brokers/bin/zookeeper-node';

const answerOf = (server: RunningServer, word: string): Promise<string> =>
  server.exec('bash', '-c', `exec 3<>/dev/tcp/127.0.0.1/2181; echo ${word} >&3; cat <&3`);

/** Never finds the server with the highest id, which is the only one that can rejoin without a vote. */
async function findFollower({ servers: [first] }: Deployed): Promise<number> {
  assert(first);
  return (await answerOf(first, 'srvr')).includes('Mode: leader') ? 1 : 0;
}

export const ROW: Row = {
  declare: (stack, { common, users, value, series, props }) => {
    const product = new FrugalZooKeeper(stack, 'zookeeper', {
      ...common,
      ...(series !== undefined && { version: ZooKeeperVersion.of(series) }),
      memoryMiB: 256,
      settings: { ...PATIENT, maxClientCnxns: value },
      ...props,
      ...keepPlainPorts(props),
    });
    for (const [name, password] of users) product.addUser(name, { password });
    return { product, endpoint: product.connectString };
  },
  servers: ['1', '2', '3'],
  newImageOn: /-it-\d$/,
  values: [66, 77],
  valuesOf: ({ servers }) =>
    Promise.all(
      servers.map(async (server) => {
        const settings = await answerOf(server, 'conf');
        return Number(/^maxClientCnxns=(\d+)/m.exec(settings)?.[1]);
      }),
    ),
  // Remove a follower, because a leader that is removed closes all connections before it has replied.
  drift: async (deployed) =>
    deployed.servers[2]?.exec(
      NODE,
      'client',
      'reconfig',
      '-remove',
      String((await findFollower(deployed)) + 1),
    ),
  findSpare: findFollower,
  drifted: [/-[12] has no vote/],
  driftDegrades: true,
  // Its users are in a file, which no command changes.
  locks: () => ({}),
  tlsPorts: [2181],
  client: ({ endpoint: servers, user, password }) => zooKeeperClient({ servers, user, password }),
  errorOf: async ({ endpoint: servers, user, password }) =>
    (await roundTrip({ servers, user, password })).error,
  wrongPassword: /Auth/,
};
