import { gunzipSync } from 'node:zlib';
import { CONFIRMATION_VARIABLES } from '../../../core/model/deployment/confirmation';
import { hasDnsLabels } from '../../../core/model/network/names';
import { AccessCause, TransportError } from '../../../rollout/agent/access-problem';
import { AgentError } from '../../../rollout/agent/agent-error';
import { ILock, Lock } from '../../../rollout/lock/lock';
import { ILockStore } from '../../../rollout/lock/lock-stores';
import { PortForwarding } from '../../../rollout/operator/connect/port-forwarding';
import { RollOutIo } from '../../../rollout/rules/control';
import { commandLine, execOrThrow, scriptCommand } from '../commands';
import { IMachine } from '../machine';
import { MachineStore } from '../machine-lock';
import { GoneMachines } from './gone-machines';
import { DeploymentRecord, homeOf, DeclaredPoolGroup, PoolMachine, PoolSettings } from './request';

/** The reason why a machine cannot run commands. */
export class UnreachableMachineError extends TransportError {
  /**
   * @param isSilent whether the machine may be off. Otherwise it responds, but the login fails
   * @param cause set if the failure says nothing about the machine's services
   */
  public constructor(
    public readonly reason: string,
    public readonly fix: string,
    public readonly isSilent: boolean,
    cause: AccessCause | undefined = isSilent ? undefined : 'ssh-login',
  ) {
    const message = fix === '' ? reason : `${reason}: ${fix}`;
    super(message, cause && { cause, reason: message });
  }
}

/** A machine that was deleted, or was never created. */
export class MissingMachine extends UnreachableMachineError {}

/** A cloud machine that is off, and that a deploy starts. */
export class StoppedMachine extends UnreachableMachineError {}

/** The steps in which the platforms of pools differ. */
export interface IPoolPlatform {
  /** Whether all computers reach the same machines, through a cloud's API. @default false */
  readonly usesCloudApi?: boolean;
  /** @throws Unreachable */
  reach(machine: PoolMachine): Promise<IMachine>;
  /**
   * Brings back removed images: those in the code for a roll-out, and those of the units for a command.
   * @default each unit fetches its own
   */
  provideImages?(
    group: DeclaredPoolGroup,
    machines: readonly ReachedMachine[],
    which: 'declared' | 'installed',
  ): Promise<void>;
  /** Returns the command with which a user forwards a port of a machine. @default there is none */
  describeForwarding?(machine: PoolMachine, port: number): PortForwarding;
  /** Removes what the platform added for the deployment, after its services have stopped. */
  release?(machine: ReachedMachine): Promise<void>;
  /** Stops and starts a machine from outside. @default it reboots itself */
  restart?(machine: ReachedMachine): Promise<void>;
}

/** A deployment as one machine knows it. */
export interface Tenant {
  readonly name: string;
  /** Id of the Terraform state that created it. */
  readonly owner: string;
  /** Unset until its first deploy has prepared the machines. */
  readonly record?: DeploymentRecord;
}

/** A machine as an agent has found it. */
export interface ReachedMachine extends PoolMachine {
  readonly machine: IMachine;
  /** Changes with each boot. */
  readonly boot: string;
  readonly own: Tenant | undefined;
  readonly others: readonly Tenant[];
  /** Names the containers of this deployment that have a unit. */
  readonly units: readonly string[];
  /** Values of `mark`, by name. */
  readonly marks: ReadonlyMap<string, string>;
}

/** A machine that cannot run commands. */
export interface UnreachableMachine extends PoolMachine {
  readonly problem: UnreachableMachineError;
}

/** The machines that an agent has tried. */
export interface Survey {
  readonly reached: readonly ReachedMachine[];
  readonly unreachable: readonly UnreachableMachine[];
}

/** The machines of a pool, for one run of an agent. */
export class Pool {
  private readonly visits = new Map<string, Promise<ReachedMachine | UnreachableMachine>>();

  public constructor(
    public readonly settings: PoolSettings,
    public readonly platform: IPoolPlatform,
    public readonly io: RollOutIo,
    private readonly read = async (machine: PoolMachine) =>
      readMachine(await platform.reach(machine), settings.name, 'records'),
  ) {}

  /** Connects to `machines` in parallel, and reads what is deployed on them. Reads each only once. */
  public async survey(machines = this.settings.machines): Promise<Survey> {
    const visits = await Promise.all(
      machines.map((machine) => {
        const visit = this.visits.get(machine.address) ?? this.visit(machine);
        this.visits.set(machine.address, visit);
        return visit;
      }),
    );
    return {
      reached: visits.filter((visit) => 'machine' in visit),
      unreachable: visits.filter((visit) => 'problem' in visit),
    };
  }

  /** Returns the lock of the deployment, stored on those of `machines` that answer. */
  public lock(machines = this.settings.machines): ILock {
    return {
      hold: async (claim, work) => {
        const { reached } = await this.survey(machines);
        // Without any machine, the work can only report why they are unreachable.
        const stores =
          reached.length === 0 ? [] : machines.map((machine) => this.createLockStore(machine, machines));
        // Commands read the standard output as JSON.
        const io = claim.command === undefined ? this.io : { ...this.io, print: console.error };
        return new Lock(this.settings.name, stores, io).hold(claim, (hasWaited) => {
          // The other holder may have changed the machines.
          if (hasWaited) this.visits.clear();
          return work(hasWaited);
        });
      },
      log: (claim, work) => {
        const stores = machines.map((machine) => this.createLockStore(machine, machines));
        return new Lock(this.settings.name, stores, this.io).log(claim, work);
      },
    };
  }

  /** Stores a value on a machine as a symbolic link, which works even on a full disk. */
  public async mark({ machine }: ReachedMachine, name: string, value: string): Promise<void> {
    const command = commandLine('ln', '-sfn', '--', value, `${homeOf(this.settings.name)}/${name}.mark`);
    await execOrThrow(machine, command, `cannot write a marker file on ${machine.name}`);
  }

  /** Follows the survey, which is repeated after a wait for the lock. */
  private createLockStore(machine: PoolMachine, all: readonly PoolMachine[]): ILockStore {
    const open = async (): Promise<ILockStore | undefined> => {
      const { reached, unreachable } = await this.survey([machine]);
      if (reached[0] !== undefined) return new MachineStore(reached[0].machine);
      if (this.platform.usesCloudApi === true) return undefined;
      const records = (await this.survey(all)).reached.flatMap(({ own }) => own?.record ?? []);
      const gone = await GoneMachines.of(this, records.sort((one, other) => other.serial - one.serial)[0]);
      if (unreachable.every((each) => gone.has(each))) return undefined;
      assertAllReachable(unreachable.filter(({ problem }) => !problem.isSilent));
      // Another computer may reach the machine, and hold the lock there.
      throw new AgentError(
        `${machine.login} is unreachable. If it is off, add ${gone.entryOf(machine)} to ${CONFIRMATION_VARIABLES.without}.`,
      );
    };
    return {
      exchange: async (own) => (await open())?.exchange(own),
      remove: async (ids) => (await open())?.remove(ids),
      log: async (line) => {
        const [reached] = (await this.survey([machine])).reached;
        return reached !== undefined && new MachineStore(reached.machine).log(line);
      },
    };
  }

  private async visit({ address, login }: PoolMachine): Promise<ReachedMachine | UnreachableMachine> {
    try {
      return { address, login, ...(await this.read({ address, login })) };
    } catch (error) {
      if (error instanceof UnreachableMachineError) return { address, login, problem: error };
      throw error;
    }
  }
}

/** Reads what is deployed on a machine. The records of its deployments are long, and `owners` skips them. */
export async function readMachine(
  machine: IMachine,
  name: string,
  what: 'records' | 'owners',
): Promise<Omit<ReachedMachine, keyof PoolMachine>> {
  const script = scriptCommand('pool-read', name, what);
  const lines = linesBy(
    await execOrThrow(machine, script, `cannot read what is deployed on ${machine.name}`, { isWhole: true }),
  );
  const tenants = lines('tenant').map(([tenant = '', owner = '', packed = '']): Tenant => {
    if (packed === '') return { name: tenant, owner };
    const record = recordIn(packed);
    if (record !== undefined) return { name: tenant, owner, record };
    throw new AgentError(
      `${machine.name}: ${homeOf(tenant)}/deployment.json is damaged: copy it from another machine`,
    );
  });
  return {
    machine,
    boot: lines('boot').join(),
    own: tenants.find((tenant) => tenant.name === name),
    others: tenants.filter((tenant) => tenant.name !== name),
    units: lines('unit').flat(),
    marks: new Map(lines('mark').map(([mark = '', value = '']) => [mark, value])),
  };
}

/**
 * Returns undefined for a damaged record. Host names are validated, since commands on other machines use
 * them.
 */
function recordIn(packed: string): DeploymentRecord | undefined {
  try {
    const record = JSON.parse(String(gunzipSync(Buffer.from(packed, 'base64')))) as DeploymentRecord;
    return record.groups.every(({ hosts }) => hosts.every(({ name }) => hasDnsLabels(name)))
      ? record
      : undefined;
  } catch {
    return undefined;
  }
}

/** Returns a function that, for a key, lists the remaining fields of each line that begins with it. */
export function linesBy(text: string): (key: string) => readonly (readonly string[])[] {
  const lines = text.split('\n').map((line) => line.trim().split(/ +/));
  return (key) => lines.filter(([first]) => first === key).map((words) => words.slice(1));
}

/** @throws AgentError with a line for each machine of `away` */
export function assertAllReachable(
  unreachable: readonly UnreachableMachine[],
  ...advice: readonly string[]
): void {
  if (unreachable.length === 0) return;
  throw new AgentError(
    [...unreachable.map(({ login, problem }) => `${login}: ${problem.message}`), ...advice].join('\n'),
  );
}
