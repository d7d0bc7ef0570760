import { ZooKeeperEnsemble } from '../../../lib';
import { must } from '../../../scripts/command';
import { roundTrip, zooKeeperClient } from '../traffic/zookeeper';
import { buildFrugalImage, PATIENT } from '../zookeeper/deployed-ensemble';
import { Row } from './row';

const SHOW_SETTINGS = 'exec 3<>/dev/tcp/127.0.0.1/2181; echo conf >&3; cat <&3';

export const ROW: Row = {
  images: (zookeeper) => buildFrugalImage(zookeeper).then(() => ({ zookeeper })),
  declare: (stack, { common, users, value, tls }) => {
    const settings = { ...PATIENT, maxClientCnxns: value };
    const product = new ZooKeeperEnsemble(stack, 'zookeeper', {
      ...common,
      ...(tls && { tls: { ...tls, plain: true } }),
      memoryMiB: 256,
      settings,
    });
    for (const [name, password] of users) product.addUser(name, { password });
    return { product, endpoint: product.connectString };
  },
  servers: ['1', '2', '3'],
  values: [66, 77],
  valuesOf: ({ servers }) =>
    Promise.all(
      servers.map(async (server) => {
        const settings = await must('docker', 'exec', server, 'bash', '-c', SHOW_SETTINGS);
        return Number(/^maxClientCnxns=(\d+)/m.exec(settings)?.[1]);
      }),
    ),
  drift: ({ servers: [server = ''] }) =>
    must('docker', 'exec', server, '/opt/brokers/bin/zookeeper-node', 'client', 'reconfig', '-remove', '3'),
  drifted: [/-3 has no vote/],
  tlsPorts: [2181],
  client: ({ endpoint: servers, user, password }) => zooKeeperClient({ servers, user, password }),
  refusalOf: async ({ endpoint: servers, user, password }) =>
    (await roundTrip({ servers, user, password })).error,
  wrongPassword: /Auth/,
};
