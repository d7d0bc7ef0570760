import { randomInt, randomUUID } from 'node:crypto';
import { IMachine } from '../../machine/agent/machine';
import { AgentError } from '../../rollout/agent/engine';
import { RollOutIo } from '../../rollout/rules/control';

const FOLDER = '/run/brokers-agent';
const RENEW_MILLISECONDS = 20_000;
/** The lease of a killed agent ends after this long. */
const LEASE_MINUTES = 2;
const PATIENCE_SECONDS = 3600;

/**
 * Runs `work` while nobody else reboots one of `machines`, from any stack or computer.
 * A reboot waits for roll-outs too. Each agent writes its lease before it reads those of the others.
 * @throws AgentError after an hour of waiting
 */
export async function withLease(
  machines: readonly IMachine[],
  kind: 'roll-out' | 'reboot',
  io: RollOutIo,
  work: () => Promise<void>,
): Promise<void> {
  const own = `${FOLDER}/lease.${kind}.${randomUUID()}`;
  const rivals = `find ${FOLDER} -maxdepth 1 -name 'lease.${kind === 'reboot' ? '*' : 'reboot.*'}' ! -path ${own} -mmin -${LEASE_MINUTES}`;
  // Any machine may be away for a while.
  const onAll = async (command: string): Promise<string> =>
    (await Promise.allSettled(machines.map((machine) => machine.exec(command))))
      .map((result) => (result.status === 'fulfilled' ? result.value.stdout : ''))
      .join('');
  const deadline = io.now() + PATIENCE_SECONDS * 1000;
  for (let tries = 0; (await onAll(`touch ${own} && ${rivals}`)) !== ''; tries++) {
    await onAll(`rm -f ${own}`);
    if (io.now() > deadline)
      throw new AgentError('another reboot or deploy goes on after an hour: try again later');
    if (tries === 0) io.print('waits for the end of another reboot or deploy on these machines');
    await io.pause(randomInt(1000, 5000));
  }
  const renewals: Promise<string>[] = [];
  const timer = setInterval(() => renewals.push(onAll(`touch ${own}`)), RENEW_MILLISECONDS);
  try {
    await work();
  } finally {
    clearInterval(timer);
    await Promise.all(renewals);
    await onAll(`rm -f ${own}`);
  }
}
