import { isDeepStrictEqual } from 'node:util';
import {
  CONFIRMATION_VARIABLES,
  isEntryFor,
  isRecentEntryFor,
  labelWithTime,
} from '../../core/model/deployment/confirmation';
import { isSidecar } from '../../core/model/hosts/sidecar';
import { omitUndefined } from '../../core/model/options/options';
import { Recovery } from '../../core/model/product/operator';
import { findAccessProblem } from '../agent/access-problem';
import { AgentError, problemOf } from '../agent/agent-error';
import { listConfirmed } from '../agent/confirmed';
import { execScript } from '../agent/service/own-scripts';
import { requireOutput } from '../agent/service/service-command';
import { RollOutIo } from '../rules/control';
import { Deadline } from '../rules/deadline';
import { lines, notHealthyError } from '../rules/readiness';
import {
  ALONE,
  listSteps,
  planRecovery,
  RecoveryPlan,
  RecoveryStep,
  ServerReport,
} from '../rules/recovery-plan';
import { inParallel } from '../rules/targets';
import { MORE_TO_CONFIRM, RecoverOperation } from './operation';
import { PlacedService, ReachedGroup } from './reached-group';

/** Slightly above the timeouts of the products' own steps. */
const STEP_SECONDS = 1800;
const POLL_SECONDS = 3;

/** Continues a cluster with the data that is left, by the steps that its product proposes. */
export class GroupRecovery {
  private readonly recovery: Recovery;
  private readonly servers: readonly PlacedService[];

  public constructor(
    private readonly group: ReachedGroup,
    private readonly io: RollOutIo,
  ) {
    const { name, operator } = group.declared;
    if (operator?.recover === undefined) throw new AgentError(`${name} has no replicated data to recover.`);
    this.recovery = operator.recover;
    this.servers = group.services.filter(({ service }) => !isSidecar(service.name));
  }

  /** Changes nothing. @throws RollOutError if no recovery is needed, or if none is safe */
  public async plan(host: string | undefined): Promise<RecoveryPlan> {
    const { stack, name: group } = this.group.declared;
    const { survivorLimit } = this.recovery;
    const reports = await this.askServers();
    this.assertGone(
      reports.filter(({ isUnknown }) => isUnknown),
      'the state of these hosts is unknown',
      'Restore your access. If the machines are gone for good',
    );
    const plan = planRecovery({ stack, group, ...omitUndefined({ host, survivorLimit }) }, reports);
    // Comes last, so that nobody switches off machines for a recovery that is not needed or not possible.
    this.assertGone(
      reports.filter(({ isSilent }) => isSilent),
      'these hosts do not answer, and may still serve clients',
      'If they are only cut off, repair the network: a recovery gives up what they have confirmed since.\n' +
        'Otherwise switch them off first. If they are off, and this message stays',
    );
    return plan;
  }

  /**
   * Takes the confirmed steps together, since each may wait for another. Resolves to the agent's exit code.
   * @throws RollOutError if the servers now propose other steps, or do not become healthy
   */
  public async run({ host, steps }: RecoverOperation): Promise<number> {
    const { name } = this.group.declared;
    if (!isDeepStrictEqual((await this.plan(host)).steps, steps))
      throw new AgentError(`The state of ${name} has changed since you confirmed. Run the command again.`);
    await inParallel(this.servers, (server) => this.takeStep(server, steps));
    return steps.some(({ action }) => action === ALONE) ? 0 : this.awaitOutcome(steps);
  }

  /**
   * A host that cannot be asked may be running, with the data that a recovery gives up.
   * @throws AgentError unless the user has confirmed that the machines of `unasked` are gone
   */
  private assertGone(unasked: readonly ServerReport[], state: string, advice: string): void {
    const { name, hosts } = this.group.declared;
    const found = hosts.flatMap(({ name: host, address }) => {
      const report = unasked.find((each) => each.host === host);
      return report === undefined ? [] : { address, text: `${host} (${address}): ${report.down}` };
    });
    const confirmed = listConfirmed('without');
    const open = found.filter(({ address }) => !confirmed.some((entry) => isRecentEntryFor(entry, address)));
    if (open.length === 0) return;
    const others = confirmed.filter((entry) => !open.some(({ address }) => isEntryFor(entry, address)));
    const entries = [...others, ...open.map(({ address }) => labelWithTime(address))];
    const reasons = open.map(({ text }) => text);
    throw new AgentError(
      `${lines(`${name} cannot be recovered while ${state}:`, reasons)}\n` +
        `${advice}, run the command again with ${CONFIRMATION_VARIABLES.without}=${entries.join()}`,
    );
  }

  private async takeStep({ host, service }: PlacedService, steps: readonly RecoveryStep[]): Promise<void> {
    const step = steps.find((each) => each.host === host && each.service === service.name);
    if (step === undefined) return;
    this.io.print(`${host}: recovering`);
    const output = await execScript(service, [...this.recovery.command, step.action], {
      limitSeconds: STEP_SECONDS,
    })
      .then(requireOutput)
      .catch((error: unknown) => {
        throw new AgentError(`${host}: ${problemOf(error)}\nRun the command again to continue.`);
      });
    for (const line of output.split('\n').filter(Boolean)) this.io.print(`${host}: ${line}`);
  }

  /** Waits until the running servers are healthy, or propose a further step. */
  private async awaitOutcome(taken: readonly RecoveryStep[]): Promise<number> {
    const { io, group } = this;
    const deadline = Deadline.forHealth({ group: group.control, io });
    for (;;) {
      // Each server gets a question about its recovery, and up to three about its health.
      await deadline.pause(POLL_SECONDS * 1000, 4);
      const reports = await this.askServers();
      if (listSteps(reports).some((step) => !taken.some((each) => isSameAction(each, step))))
        return MORE_TO_CONFIRM;
      // Ignores the hosts that took a step, since a step may restart its server.
      const down = reports.filter(
        (each) => each.down !== undefined && !taken.some(({ host }) => host === each.host),
      );
      const complaints = await this.listComplaints([...new Set(down.map(({ host }) => host))]);
      if (complaints.length === 0) break;
      if ((await deadline.findSecondsLeft()) <= 0)
        throw notHealthyError({ group: group.control, io }, complaints);
    }
    io.print(`${group.declared.name}: recovered`);
    return 0;
  }

  private async listComplaints(without: readonly string[]): Promise<readonly string[]> {
    const asked = this.servers.filter(({ host }) => !without.includes(host));
    const answers = await inParallel(asked, async ({ host, service }) => {
      const reason = await service.ready({ without, waitSeconds: POLL_SECONDS });
      return reason === undefined ? [] : [`${host}: ${reason}`];
    });
    return answers.flat();
  }

  private async askServers(): Promise<readonly ServerReport[]> {
    const gone = this.group.hosts.gone.filter(({ service }) => !isSidecar(service));
    return [
      ...(await inParallel(this.servers, (server) => this.askServer(server))),
      ...gone.map(({ host, service, problem = 'is unreachable', isUnknown = false, causes = [] }) => ({
        host,
        service,
        down: problem,
        isUnknown,
        // Only this cause says that the platform has found the machine stopped, deleted or empty.
        isSilent: !isUnknown && !causes.some(({ name }) => name === 'missing'),
      })),
    ];
  }

  private async askServer({ host, service }: PlacedService): Promise<ServerReport> {
    const server = { host, service: service.name };
    try {
      const output = requireOutput(await execScript(service, [...this.recovery.command, 'plan']));
      const [action = '', ...effects] = output.split('\n');
      return action === '' ? server : { ...server, action, effects };
    } catch (error) {
      if (findAccessProblem(error) !== undefined) return { ...server, ...describeFailure(error) };
      const obstacle = problemOf(error);
      // A machine that is listed as running may still be unreachable.
      const state = await service.engine
        .whyDown(service.container)
        .then((down) => (down === undefined ? { obstacle } : { down }), describeFailure);
      return { ...server, ...state };
    }
  }
}

function describeFailure(error: unknown): Pick<ServerReport, 'down' | 'isUnknown' | 'isSilent'> {
  const denial = findAccessProblem(error);
  return denial ? { down: denial.reason, isUnknown: true } : { down: problemOf(error), isSilent: true };
}

function isSameAction(one: RecoveryStep, other: RecoveryStep): boolean {
  return one.host === other.host && one.service === other.service && one.action === other.action;
}
