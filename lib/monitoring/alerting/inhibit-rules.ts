/** An entry of Alertmanager's `inhibit_rules`. */
export interface InhibitRule {
  readonly source_matchers: readonly string[];
  readonly target_matchers: readonly string[];
  readonly equal?: readonly string[];
}

/** Which alerts suppress others. None inhibits an outage, or an alert that affects clients. */
export const INHIBIT_RULES: readonly InhibitRule[] = [
  {
    source_matchers: ['alertname="HostDown"'],
    target_matchers: ['alertname!="HostDown"', 'role!~"outage|impact"', 'severity!="none"'],
    equal: ['cluster', 'host'],
  },
  { source_matchers: ['role="cause"'], target_matchers: ['role="consequence"'], equal: ['cluster'] },
  {
    source_matchers: ['alertname="BackupLongOverdue"'],
    target_matchers: ['alertname="BackupMissing"'],
    equal: ['cluster'],
  },
];
