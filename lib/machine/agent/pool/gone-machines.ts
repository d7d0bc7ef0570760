/** Decides which unreachable machines the user has confirmed to be gone. */
import { adviseContext, CONFIRMATION_VARIABLES } from '../../../core/model/deployment/confirmation';
import { shortDigest } from '../../../core/model/text/digest';
import { listConfirmed } from '../../../rollout/agent/confirmed';
import { readInput } from '../../../rollout/agent/input';
import { DeploymentRecord, PoolMachine } from './request';

/** What a `Pool` tells about its deployment. */
interface SurveyedPool {
  readonly settings: { readonly stack: string };
  survey(): Promise<{
    readonly reached: readonly { readonly own?: { readonly owner: string } | undefined }[];
  }>;
}

/** An entry in the code holds only for one serial number of one state's deployment record. */
export class GoneMachines {
  public static async of(pool: SurveyedPool, previous: DeploymentRecord | undefined): Promise<GoneMachines> {
    // A command does not get the id of the state, so it reads the owner from a machine.
    const owner = readInput().state ?? (await pool.survey()).reached.find(({ own }) => own)?.own?.owner;
    return new GoneMachines(pool.settings.stack, shortDigest(JSON.stringify([owner, previous?.serial])));
  }

  private readonly confirmed = listConfirmed('without');

  private constructor(
    private readonly stack: string,
    private readonly id: string,
  ) {}

  public has(machine: PoolMachine): boolean {
    return this.confirmed.includes(machine.address) || this.hasInCode(machine);
  }

  public hasInCode({ address }: PoolMachine): boolean {
    return this.confirmed.includes(`${address}@${this.id}`);
  }

  /** Says how to confirm that `machines` are gone, as a clause. */
  public advise(action: 'deploy' | 'destroy', machines: readonly PoolMachine[]): string {
    const addresses = machines.map(({ address }) => address);
    const entries = addresses.map((address) => `${address}@${this.id}`);
    return `${action} with ${CONFIRMATION_VARIABLES.without}=${addresses.join()} or ${adviseContext(this.stack, 'without', entries)}`;
  }
}
