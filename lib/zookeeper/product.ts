import { SCRIPTS_DIRECTORY } from '../core/model/hosts/service';
import { Product } from '../core/model/product/product';
import { userNameCheck } from '../core/model/secrets/login';
import { OPTIONS } from './options.generated';
import { ZOOKEEPER_PORTS } from './ports';
import { INNER_USER } from './user';
import { ZooKeeperVersion } from './version';

/** The entry point of the scripts. */
export const NODE = `${SCRIPTS_DIRECTORY}/zookeeper-node`;

// The official image does not fit: the node scripts need the Python and the paths of `images/zookeeper`.
export const ZOOKEEPER: Product<ZooKeeperVersion> = {
  kind: 'zookeeper',
  title: 'ZooKeeper',
  defaultVersion: ZooKeeperVersion.V3_10,
  readyTimeoutSeconds: 180,
  storageSettings: 'data(Log)?Dir|(zookeeper.)?(snapshot.compression|extendedTypesEnabled)',
  endpoint: { port: ZOOKEEPER_PORTS.clients },
  clients: [{ name: 'zookeeper', port: ZOOKEEPER_PORTS.clients, reach: 'any' }],
  commands: () => ({
    tools: { zkCli: [NODE, 'client'] },
    recover: {
      command: [NODE, 'recovery'],
      survivorLimit:
        'ZooKeeper serves no clients without a majority of its hosts. ' +
        'Bring back or replace the other machines, and deploy.',
    },
    drill: [NODE, 'drill'],
    takesWrites: [NODE, 'takes-writes', INNER_USER],
    // The server logs each login, and `RequestsStalled` already compares proposals with commits.
    monitorsWrites: false,
  }),
  backup: () => ({
    file: 'data.tar',
    overwrites: 'All members stop, and all their znodes are replaced. All sessions expire.',
    program: [`${SCRIPTS_DIRECTORY}/zookeeper-backup`],
    restoresOn: 'all',
    trial: { classes: { cluster: 'ZooKeeperEnsemble', version: 'ZooKeeperVersion' }, props: {} },
  }),
  tls: { options: OPTIONS.ZooKeeperTls, betweenNodes: 'by-authority' },
  // A user named `super` would pass every ACL of the scheme `sasl`.
  assertUserName: userNameCheck('._-', [INNER_USER, 'super']),
};
