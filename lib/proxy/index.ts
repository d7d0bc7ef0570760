export { HaproxyListener } from './haproxy-listener';
export type { IListenerTarget, IRabbitMqTarget } from '../core/listener-target';
export { HaproxyPair, type ProxyHost } from './haproxy-pair';
export type {
  HaproxyExtraLines,
  HaproxyPairProps,
  StatisticsOptions,
  VrrpOptions,
} from './haproxy-pair-props';
export type { HaproxyVersion } from './haproxy-version';
export type { HaproxyBalance } from './config/haproxy-config';
export type { HaproxyCheck } from '../core/model/network/health-check';
export type {
  HaproxyListenerConfig,
  HaproxyServer,
  HaproxyStatistics,
  HaproxyTimeouts,
} from './config/haproxy-config';
export type {
  HaproxyProbe,
  HaproxyProbeLogin,
  HaproxyProbeStep,
  HaproxyStepsProbe,
} from '../core/model/network/health-check';
export type { ListenerTls, ServerTls } from './config/haproxy-tls';
export type { VrrpTimers } from './config/keepalived';
export type { AmqpListenerOptions, ListenerOptions, TcpListenerOptions } from './listener-options';
