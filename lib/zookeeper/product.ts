import { SCRIPTS_DIRECTORY } from '../core/model/hosts/service';
import { Product } from '../core/model/product/product';
import { userNameCheck } from '../core/model/secrets/login';
import { pythonProgram } from '../core/node/program';
import { pythonModule } from '../core/node/python-module';
import { pythonScript } from '../core/node/script';
import { OPTIONS } from './options.generated';
import { ZOOKEEPER_PORTS } from './ports';
import { INNER_USER } from './user';
import { ZooKeeperVersion } from './version';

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
    tools: { zkCli: [`${SCRIPTS_DIRECTORY}/zookeeper-node`, 'client'] },
    recover: {
      command: pythonProgram('zookeeper-recovery'),
      survivorLimit:
        'ZooKeeper serves no clients without a majority of its hosts. ' +
        'Bring back or replace the other machines, and deploy.',
    },
    drill: pythonProgram('zookeeper-drill'),
    takesWrites: pythonProgram('zookeeper-takes-writes', INNER_USER),
    // The server logs each login, and `RequestsStalled` already compares proposals with commits.
    monitorsWrites: false,
  }),
  backup: () => ({
    file: 'data.tar',
    overwrites: 'All members stop, and all their znodes are replaced. All sessions expire.',
    program: [`${SCRIPTS_DIRECTORY}/zookeeper-backup`],
    scripts: [pythonScript('zookeeper-backup'), pythonModule('zookeeper_backup_files')],
    restoresOn: 'all',
    trial: { classes: { cluster: 'ZooKeeperEnsemble', version: 'ZooKeeperVersion' }, props: {} },
  }),
  tls: { options: OPTIONS.ZooKeeperTls, betweenNodes: 'by-authority' },
  // A user named `super` would pass every ACL of the scheme `sasl`.
  assertUserName: userNameCheck('._-', [INNER_USER, 'super']),
};
