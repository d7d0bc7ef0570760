import { decodeHolder, encodeHolder, Holder } from '../../rollout/lock/holder';
import { EXPIRY_SECONDS, ILockStore } from '../../rollout/lock/lock';
import { scriptCommand } from './commands';
import { IMachine } from './machine';

const LIMIT = { limitSeconds: 20 };

/** Stores the entries of a lock on one machine. A reboot removes them, until the next renewal. */
export class MachineStore implements ILockStore {
  /** @param answers whether the machine is reachable; avoids waiting for one that is off */
  public constructor(
    private readonly machine: IMachine,
    private readonly answers = (): Promise<boolean> => Promise.resolve(true),
  ) {}

  public async exchange(own: Holder): Promise<readonly Holder[]> {
    const printed = await this.run('exchange', String(EXPIRY_SECONDS), own.id, encodeHolder(own));
    return printed.split('\n').flatMap((line) => decodeHolder(line) ?? []);
  }

  public async remove(ids: readonly string[]): Promise<void> {
    await this.run('remove', ...ids);
  }

  private async run(...args: readonly string[]): Promise<string> {
    if (!(await this.answers())) return '';
    return (await this.machine.exec(scriptCommand('machine-lock', ...args), LIMIT)).stdout;
  }
}
