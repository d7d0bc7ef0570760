export type { AlertOptions, PanelOptions, ThresholdOptions } from './additions';
export type { HeartbeatOptions } from './alerting/heartbeat';
export {
  type EmailOptions,
  Notify,
  type ReceiverOptions,
  type RobotOptions,
  type SignedRobotOptions,
  type UrlReceiverOptions,
  type WebhookOptions,
} from './alerting/notify';
export { ExternalMonitoring, type ExternalMonitoringProps } from './external-monitoring';
export { Monitoring, type MonitoringProps } from './monitoring';
export { MonitoringVersion } from './version';
export type { WordingOptions } from './wording';
