import { HostGroupProps } from '../core/host-group';
import { isListener } from '../core/listener';
import { LogFormat } from '../core/model/log-format';
import { has, OptionKind } from '../core/model/option-kinds';
import { ISecret } from '../core/model/secret';
import { HaproxyStatistics } from './config/haproxy-config';
import { VrrpTimers } from './config/keepalived';
import { HaproxyListener } from './haproxy-listener';
import { HaproxyVersion } from './haproxy-version';
import { OPTIONS } from './options.generated';

const LISTENERS: OptionKind = {
  what: 'a list of listeners, e.g. cluster.listeners()',
  matches: (value) =>
    Array.isArray(value) && value.every((listener) => has(listener, 'prepareTarget') || isListener(listener)),
  required: true,
};
/** Programs of earlier releases may pass `null` for the default. */
const FLOATING_ADDRESS: OptionKind = {
  what: 'a text or false',
  matches: (value) => typeof value === 'string' || value === false || value === null,
  required: false,
};
/** Option names of `HaproxyPairProps`, to refuse misspelt ones. */
export const HAPROXY_PAIR_PROPS = {
  ...OPTIONS.HaproxyPairProps,
  listeners: LISTENERS,
  floatingAddress: FLOATING_ADDRESS,
  extraLines: {
    ...OPTIONS.HaproxyPairProps.extraLines,
    what: "lines by section, e.g. { global: ['nbthread 2'] }",
  },
};

/** The statistics page of a pair. */
export interface StatisticsOptions extends Partial<HaproxyStatistics> {
  /** @default a generated one */
  readonly password?: ISecret;
}

/** How the hosts agree on who holds the floating address. */
export interface VrrpOptions extends VrrpTimers {
  /**
   * 1 to 255. Two pairs may share a number, unless they share a machine.
   * @default derived from the name of the pair
   */
  readonly virtualRouterId?: number;
  /** Lines that are added unchanged to the end of the `vrrp_instance` block. */
  readonly extraLines?: readonly string[];
}

/** Lines that are added unchanged to the end of a section of `haproxy.cfg`. */
export interface HaproxyExtraLines {
  /** @default none */
  readonly global?: readonly string[];
  /** @default none */
  readonly defaults?: readonly string[];
}

/** Settings of a `HaproxyPair`. */
export interface HaproxyPairProps<Given = HaproxyListener> extends HostGroupProps {
  /** The ports to serve. The pair is made after their targets. */
  readonly listeners: readonly Given[];
  /**
   * Number of proxies, 1 to 4. On Alibaba Cloud at most two share a floating address.
   * @default 2
   */
  readonly hosts?: number;
  /** @default port 1080, uri /haproxy_stats, refresh every 30 s, user admin */
  readonly statistics?: StatisticsOptions;
  /**
   * The address that clients use. With `false`, Keepalived does not run and clients use the hosts' own.
   * @default chosen by the platform; none on a platform that chooses none, e.g. `SshPlatform`
   */
  readonly floatingAddress?: string | false;
  /** @default the address moves in 0.56 s at most when its holder dies */
  readonly vrrp?: VrrpOptions;
  /**
   * Series of HAProxy in the image. A series later than 3.2 gives a warning.
   * @default '3.2', or '3.0' where only 3.0 has an image
   */
  readonly version?: HaproxyVersion;
  /**
   * Port of the health answers, open to the hosts only.
   * @default 8405
   */
  readonly healthPort?: number;
  /** Port of HAProxy's metrics. It is open only while a `Monitoring` watches the pair. @default 8404 */
  readonly metricsPort?: number;
  /** How HAProxy and Keepalived write their log. `json` needs Perl in the image. @default 'text' */
  readonly logFormat?: LogFormat;
  /**
   * How long connections from before a reload may go on. Their old worker no longer checks its servers.
   * @default no limit: a reload cuts no connection
   */
  readonly reloadDrainSeconds?: number;
  /** Lines to add to `haproxy.cfg`. Listeners and `vrrp` have their own `extraLines`. @default none */
  readonly extraLines?: HaproxyExtraLines;
  /** @deprecated Use `extraLines.global`. */
  readonly extraGlobalLines?: readonly string[];
  /** @deprecated Use `extraLines.defaults`. */
  readonly extraDefaultsLines?: readonly string[];
  /**
   * Hard memory limit of each container, from 64.
   * @default none
   */
  readonly memoryMiB?: number;
  /** How long a deploy waits for all hosts, 1 to 86,400. @default 60 */
  readonly readyTimeoutSeconds?: number;
}
