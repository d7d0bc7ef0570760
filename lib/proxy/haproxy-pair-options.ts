import { has, OptionKind } from '../core/model/option-kinds';
import { OptionNames } from '../core/model/options';
import type { HaproxyPairProps } from './haproxy-pair';
import { OPTIONS } from './options.generated';

const LISTENERS: OptionKind = {
  what: 'a list of listeners, e.g. [HaproxyListener.amqp(cluster)]',
  matches: (value) => Array.isArray(value) && value.every((listener) => has(listener, 'prepareTarget')),
  required: true,
};

export const HAPROXY_PAIR_PROPS: OptionNames<HaproxyPairProps> = {
  ...OPTIONS.HaproxyPairProps,
  listeners: LISTENERS,
};
