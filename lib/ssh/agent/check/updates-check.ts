/** Finds automatic updates that restart services, and that no file of a deployment can turn off. */
import { Verdict, warning } from '../../../rollout/agent/findings';
import type { Server } from './server';

export function updates({ facts: { rebooters, upgraders } }: Server): readonly Verdict[] {
  const instead = 'use systemUpdates or npx cdktf-brokers reboot instead';
  return [
    ...rebooters.map((program) =>
      warning(
        `${program} reboots the machine without safety checks`,
        program === 'unattended-upgrades'
          ? `set Unattended-Upgrade::Automatic-Reboot "false" in /etc/apt/apt.conf.d, and ${instead}`
          : `set reboot = never in /etc/dnf/automatic.conf, and ${instead}`,
      ),
    ),
    ...upgraders.map((program) =>
      warning(
        `${program} may upgrade Docker, which restarts all services without safety checks`,
        'add excludepkgs = docker* containerd* moby* below [base] in /etc/dnf/automatic.conf',
      ),
    ),
  ];
}
