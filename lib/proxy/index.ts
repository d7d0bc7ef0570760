export * from './haproxy-listener';
export * from './listener-target';
export * from './haproxy-pair';
export type { HaproxyVersion } from './haproxy-version';
export type {
  HaproxyBalance,
  HaproxyCheck,
  HaproxyListenerConfig,
  HaproxyProbe,
  HaproxyServer,
  HaproxyStatistics,
  HaproxyTimeouts,
} from './config/haproxy-config';
export type { VrrpTimers } from './config/keepalived';
