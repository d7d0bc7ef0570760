/** Something that the cloud has announced for a machine. */
export interface MaintenanceEvent {
  readonly machine: string;
  /** The cloud's name for it, such as `SystemMaintenance.Reboot`. */
  readonly type: string;
  /** When it starts, as ISO 8601. @default the cloud waits for an answer */
  readonly notBefore?: string;
  /** What `reboot` does to settle it. @default no reboot does, as for an overdue payment */
  readonly settledBy?: 'reboot' | 'redeploy';
}

/** The pending events of some machines. */
export interface Maintenance {
  readonly events: readonly MaintenanceEvent[];
  /** Why they are unknown. @default the cloud has answered */
  readonly problem?: string;
}

/** Says what to do about each event. The earliest comes last. */
export function adviseOnMaintenance(events: readonly MaintenanceEvent[], stack: string): readonly string[] {
  return [...events]
    .sort((one, other) => (other.notBefore ?? '').localeCompare(one.notBefore ?? ''))
    .map(({ machine, type, notBefore, settledBy }) => {
      const time = notBefore === undefined ? '' : ` at ${notBefore.slice(0, 16).replace('T', ' ')} UTC`;
      const fix =
        settledBy === undefined
          ? 'See Events in the ECS console.'
          : `To settle it now, with safety checks: npx cdktf-brokers reboot ${stack} ${machine}`;
      return `Alibaba Cloud has scheduled ${type} for ${machine}${time}. ${fix}`;
    });
}
