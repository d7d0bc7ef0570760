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

/** An entry holds only for one serial number of one state's deployment record. */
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
    return this.confirmed.includes(this.entryOf(machine));
  }

  /** Returns the entry that confirms that `machine` is gone. */
  public entryOf({ address }: PoolMachine): string {
    return `${address}@${this.id}`;
  }

  /** Says how to confirm that `machines` are gone, as a clause. */
  public advise(action: 'deploy' | 'destroy', machines: readonly PoolMachine[]): string {
    const entries = machines.map((machine) => this.entryOf(machine));
    return `${action} with ${CONFIRMATION_VARIABLES.without}=${entries.join()} or ${adviseContext(this.stack, 'without', entries)}`;
  }
}
