import {
  EnvironmentSettings,
  parseSettings,
  parseSitesSettings,
  SitesSettings,
} from '../../lib/environments';
import { NETWORK, oneCluster, VSWITCHES } from './fewest-settings';

const PAIR = 'haproxy-keepalived';
const SERVERS = { machines: ['10.0.0.11', '10.0.0.12', '10.0.0.13'], clients: ['10.0.0.0/16'] };
const BESIDE = { monitoring: {}, backup: { to: { kind: 'folder', path: '/mnt/backups' } } };
const MANY = {
  ...BESIDE,
  natGateway: true,
  dnsZone: 'mq.internal',
  keyPair: 'ops',
  registryUser: 'robot',
  assumeRole: 'acs:ram::1234567890123456:role/deploy',
  backend: { bucket: 'states', lockInstance: 'locks', lockTable: 'locks' },
  operators: ['10.9.0.0/24'],
  tags: { team: 'shop' },
};

const one = (settings: object): EnvironmentSettings => parseSettings('test', settings);

/** Settings for each way in which an environment is built. */
export const EVERY_KIND: Readonly<Record<string, EnvironmentSettings | SitesSettings>> = {
  'a classic load balancer': one({
    ...NETWORK,
    ...oneCluster('rabbitmq', { frontEnd: 'slb', queues: { orders: {} } }),
  }),
  'plain names': one({ ...NETWORK, ...oneCluster('rabbitmq', { plainNames: true }) }),
  'a warren': one({ ...NETWORK, ...oneCluster('rabbitmq', { warren: true, frontEnd: PAIR }) }),
  'many settings': one({
    ...NETWORK,
    ...MANY,
    ...oneCluster('rabbitmq', { hosts: 5 }),
    secrets: 'kms',
    ramRole: 'brokers',
  }),
  'existing vSwitches': one({
    ...NETWORK,
    zones: undefined,
    vswitches: VSWITCHES,
    ...oneCluster('rabbitmq', { hosts: 1 }),
  }),
  'another product': one({ ...NETWORK, ...oneCluster('valkey', { frontEnd: PAIR }) }),
  'several clusters': one({
    ...NETWORK,
    ...MANY,
    clusters: {
      orders: { product: 'rabbitmq', slot: 3, frontEnd: 'nlb' },
      carts: { product: 'valkey', slot: 1 },
    },
  }),
  servers: one({
    ...SERVERS,
    ...BESIDE,
    clusters: { orders: { product: 'rabbitmq', frontEnd: PAIR, memoryMiB: 1024 } },
  }),
  sites: parseSitesSettings('test', {
    ...NETWORK,
    ...BESIDE,
    ...oneCluster('rabbitmq', { hosts: 1, siteLinks: { type: 'shovel', queues: ['orders'] } }),
    sites: { near: { cidr: '10.1.0.0/16' }, far: { cidr: '10.2.0.0/16' } },
  }),
};
