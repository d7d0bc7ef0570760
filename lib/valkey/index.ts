export * from './replication';
export * from './replication-props';
export type { ValkeyUser, ValkeyUserOptions } from './user';
export { ValkeyVersion } from './version';
