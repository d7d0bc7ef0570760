import { SCRIPTS_DIRECTORY } from '../core/model/hosts/service';
import { Product } from '../core/model/product/product';
import { userNameCheck } from '../core/model/secrets/login';
import { OPTIONS } from './options.generated';
import { VALKEY_PORTS } from './ports';
import { VALKEY_REMEDIES } from './remedies';
import { INNER_USER, METRICS_USER, PROBE_USER } from './user';
import { ValkeyVersion } from './version';

/** The entry point of the scripts. */
export const NODE = `${SCRIPTS_DIRECTORY}/valkey-node`;
const { server, sentinel } = VALKEY_PORTS;

export const VALKEY: Product<ValkeyVersion> = {
  kind: 'valkey',
  title: 'Valkey',
  defaultVersion: ValkeyVersion.V9_1,
  readyTimeoutSeconds: 300,
  storageSettings: 'append(only|filename|dirname)|databases|loadmodule',
  // The endpoint has the sentinels' ports, since clients ask them first.
  endpoint: { port: sentinel.plain, tlsPort: sentinel.tls },
  clients: [{ name: 'primary', port: server.plain, tlsPort: server.tls, reach: 'leader' }],
  commands: () => ({
    tools: { 'valkey-cli': [NODE, 'cli'] },
    drill: [NODE, 'drill'],
    takesWrites: [NODE, 'takes-writes'],
    remedies: VALKEY_REMEDIES,
    recover: {
      command: [NODE, 'recovery'],
      survivorLimit:
        'Valkey takes no writes without a majority of its hosts: returning sentinels could overwrite them. ' +
        'Bring back or replace the other machines, and deploy.',
    },
    warnings: [NODE, 'warnings'],
  }),
  backup: () => ({
    file: 'dump.rdb',
    overwrites: 'All servers stop, and all their keys are replaced.',
    program: [`${SCRIPTS_DIRECTORY}/valkey-backup`],
    restoresOn: 'first',
    trial: { classes: { cluster: 'ValkeyReplication', version: 'ValkeyVersion' }, props: {} },
  }),
  tls: {
    options: OPTIONS.ValkeyTls,
    betweenNodes: 'by-authority',
    refusalOf: ({ plain, betweenNodes }) =>
      plain === false && betweenNodes === undefined
        ? 'tls.plain false needs tls.betweenNodes, since the hosts use the plain ports otherwise, got none: add it'
        : undefined,
  },
  assertUserName: userNameCheck('._@-', [INNER_USER, PROBE_USER, METRICS_USER]),
};
