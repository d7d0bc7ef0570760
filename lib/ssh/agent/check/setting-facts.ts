import { linesBy } from '../../../machine/agent/pool/pool';

/** The part of the output of `ssh-facts` that describes a server's configuration. */
export interface SettingFacts {
  /** `VERSION_ID` of the system. */
  readonly release: string;
  /** Whether Docker has `userns-remap`. */
  readonly remapsUsers: boolean;
  /** `volatile` or `none`. Unset for a journal that survives a reboot. */
  readonly journal: string | undefined;
  /** Programs that reboot the machine by themselves. */
  readonly rebooters: readonly string[];
  /** Programs that upgrade Docker by themselves. */
  readonly upgraders: readonly string[];
  /** Names of interfaces by their IPv6 addresses, without link-local ones. */
  readonly ipv6Interfaces: ReadonlyMap<string, string>;
  /** Bridges that lead only to containers and virtual machines. */
  readonly localBridges: readonly string[];
  /** Whether an active firewall accepts traffic by default. */
  readonly admitsAll: boolean;
}

export function settingFactsIn(text: string): SettingFacts {
  const lines = linesBy(text);
  return {
    release: lines('release').join(),
    remapsUsers: lines('userns-remap').length > 0,
    journal: lines('journal').flat()[0],
    rebooters: lines('rebooter').flat(),
    upgraders: lines('upgrader').flat(),
    ipv6Interfaces: new Map(lines('address6').map(([address = '', name = '']) => [address, name])),
    localBridges: lines('bridge').flat(),
    admitsAll: lines('admits-all').length > 0,
  };
}
