import { has, LIST, OptionKind, PLATFORM } from '../core/model/option-kinds';
import { OptionNames } from '../core/model/options';
import type { HaproxyPairProps, StatisticsOptions, VrrpOptions } from './haproxy-pair';

const LISTENERS: OptionKind = {
  what: 'a list of listeners, e.g. [HaproxyListener.amqp(cluster)]',
  matches: (value) => Array.isArray(value) && value.every((listener) => has(listener, 'prepareTarget')),
  required: true,
};

export const STATISTICS_OPTIONS: OptionNames<StatisticsOptions> = {
  port: true,
  uri: true,
  refreshSeconds: true,
  user: true,
  password: true,
};
export const VRRP_OPTIONS: OptionNames<VrrpOptions> = {
  advertSeconds: true,
  missedAdverts: true,
  virtualRouterId: true,
  extraLines: LIST,
};
export const HAPROXY_PAIR_PROPS: OptionNames<HaproxyPairProps> = {
  platform: PLATFORM,
  name: true,
  listeners: LISTENERS,
  statistics: true,
  floatingAddress: true,
  addresses: LIST,
  vrrp: true,
  version: true,
  healthPort: true,
  reloadDrainSeconds: true,
  extraGlobalLines: LIST,
  extraDefaultsLines: LIST,
  memoryMiB: true,
  readyTimeoutSeconds: true,
  after: LIST,
};
