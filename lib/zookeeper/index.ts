export * from './ensemble';
export * from './ensemble-props';
export type { ZooKeeperUser, ZooKeeperUserOptions } from './user';
export { ZooKeeperVersion } from './version';
