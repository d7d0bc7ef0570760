/** The two programs of a host. They also name its services. */
export type ValkeyRole = 'server' | 'sentinel';

/** Ports of both programs. The hosts use the plain ports among themselves, with or without `tls`. */
export const VALKEY_PORTS = {
  server: { plain: 6379, tls: 6380 },
  sentinel: { plain: 26_379, tls: 26_380 },
} as const;
