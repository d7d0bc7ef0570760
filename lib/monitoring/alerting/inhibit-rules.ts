/** An entry of Alertmanager's `inhibit_rules`. */
export interface InhibitRule {
  readonly source_matchers: readonly string[];
  readonly target_matchers: readonly string[];
  readonly equal?: readonly string[];
}

/** Spares `RollOut` and `Heartbeat`. */
const TELLS_PEOPLE = 'severity!="none"';

/** Say which alerts keep others from people. */
export const INHIBIT_RULES: readonly InhibitRule[] = [
  { source_matchers: ['alertname="RollOut"'], target_matchers: [TELLS_PEOPLE], equal: ['cluster'] },
  { source_matchers: ['alertname="RollOut"'], target_matchers: ['role="clients"'] },
  {
    source_matchers: ['alertname="HostDown"'],
    target_matchers: ['alertname!="HostDown"', TELLS_PEOPLE],
    equal: ['cluster', 'host'],
  },
  { source_matchers: ['role="cause"'], target_matchers: ['role="consequence"'], equal: ['cluster'] },
];
