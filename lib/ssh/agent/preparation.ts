import { execOrThrow, UPDATE_SECONDS, withArguments } from '../../machine/agent/commands';
import { MachineEngine } from '../../machine/agent/machine-engine';
import { IPreparation } from '../../machine/agent/pool/actions';
import { removeUndeclaredHosts, moveObjections } from '../../machine/agent/pool/departures';
import { UnreachableMachine, Pool } from '../../machine/agent/pool/pool';
import { DeploymentRecord, runsSame } from '../../machine/agent/pool/request';
import { claim, tenancyObjections, writeRecord } from '../../machine/agent/pool/tenancy';
import { AgentError } from '../../rollout/agent/agent-error';
import { assertUsable } from '../../rollout/agent/engine/image-check';
import {
  failure,
  Finding,
  hasFailed,
  notChecked,
  ok,
  tableOf,
  Verdict,
  warning,
} from '../../rollout/agent/findings';
import { RollOutError } from '../../rollout/rules/control';
import { inParallel } from '../../rollout/rules/targets';
import { filterSyslog, writeExclusions } from './additions';
import { backupFolderFindings } from './check/backup-folder-check';
import { imageTestRuns } from './check/image-test-runs';
import { machineFindings } from './check/machine-checks';
import { mountFindings } from './check/mounts-check';
import { NetworkCheck } from './check/network-check';
import { peerFindings } from './check/peers-check';
import { examine, Server } from './check/server';
import { closePorts, openPorts, portsNotice, rulesFor } from './firewall';
import { applyGuard, isGuardTooNarrow, widenGuard } from './guard';
import { removeOldImages } from './image-retention';
import { ImageSupply } from './image-supply';
import { SshRequest } from './request';
import { imagesAt, saveImages } from './saved-images';
import { SshMachine } from './ssh-machine';

/** Checks existing servers, and installs what the roll-outs need. */
export class Preparation implements IPreparation {
  private readonly findings: Finding[] = [];

  public constructor(
    private readonly pool: Pool,
    private readonly request: SshRequest,
    private readonly machineOf: (login: string) => SshMachine,
  ) {}

  public async check(previous: DeploymentRecord | undefined): Promise<void> {
    const servers = await this.examineAll(previous, undefined);
    const awaitsRules =
      (this.withRules(servers).length > 0 && previous === undefined) ||
      servers.some((server) => isGuardTooNarrow(this.request, server));
    if (!awaitsRules) await this.tryNetwork(servers);
    const isFit = !this.findings.some(hasFailed);
    if (isFit)
      await this.tryImages(
        servers.filter(({ offer }) => offer === undefined),
        previous,
        false,
      );
    const untried = servers.flatMap((server) => listUntried(server, { awaitsRules, isFit }));
    this.pool.io.print(this.tableOf([...this.findings, ...untried]));
    this.printPorts();
    const { length } = this.findings.filter(hasFailed);
    if (length > 0) throw new AgentError(`${length} ${length === 1 ? 'check has' : 'checks have'} failed`);
  }

  public async prepare(previous: DeploymentRecord | undefined, state: string): Promise<void> {
    const { pool, request } = this;
    const servers = await this.examineAll(previous, state);
    const managed = this.withRules(servers);
    const narrow = servers.filter((server) => isGuardTooNarrow(request, server));
    const awaitsRules = managed.length + narrow.length > 0;
    if (!awaitsRules) await this.tryNetwork(servers);
    this.assertFit('No machine was changed.');
    await inParallel(servers, (server) => claim(pool, request, server, state));
    if (awaitsRules) {
      await inParallel(managed, (server) => openPorts(request, server, rulesFor(request, server)));
      await inParallel(narrow, (server) => widenGuard(request, server));
      await this.tryNetwork(servers);
      this.assertFit('No service was changed.');
    }
    await inParallel(servers, (server) => this.configure(server));
    await inParallel(servers, (server) => this.provideDocker(server));
    await this.tryImages(servers, previous, true);
    this.assertFit('No service was changed.');
    await inParallel(servers, (server) => this.keepImages(server));
    if (this.problems.length > 0) pool.io.print(this.tableOf(this.problems));
    if (previous === undefined) this.printPorts();
    await removeUndeclaredHosts(pool, request, previous);
    await inParallel(managed, (server) => closePorts(request, server, rulesFor(request, server)));
    await inParallel(servers, (server) => applyGuard(request, server));
    // A server with several addresses may connect from one that the new guards do not admit.
    if (request.guard !== undefined && servers.some(({ facts }) => facts.guard.length === 0)) {
      await this.tryNetwork(servers);
      this.assertFit('The servers admit each other only from the addresses in machines.');
    }
    await writeRecord(pool, request, previous);
  }

  private get problems(): readonly Finding[] {
    return this.findings.filter(({ verdict }) => verdict !== 'ok');
  }

  /** @param state unset for the `check` command, which fails for any unreachable machine */
  private async examineAll(
    previous: DeploymentRecord | undefined,
    state: string | undefined,
  ): Promise<readonly Server[]> {
    const { pool, request } = this;
    const { reached, unreachable } = await pool.survey();
    const servers = await inParallel(reached, (each) => examine(request, each));
    const objections = [
      ...(await inParallel(reached, (each) => tenancyObjections(pool, each, state))).flat(),
      ...(await moveObjections(pool, request, previous)),
    ];
    this.findings.push(
      ...unreachable.map((each) => {
        const verdictOf = state !== undefined && this.canWait(each, previous) ? warning : failure;
        return { ...verdictOf(each.problem.reason, each.problem.fix), machine: each.login, topic: 'login' };
      }),
      ...servers.flatMap((server) => machineFindings(server, request, servers)),
      ...servers.flatMap((server) => mountFindings(server, state !== undefined)),
      ...peerFindings(request, servers),
      ...(await backupFolderFindings(request.groups, servers)),
      ...objections.map(({ machine, text, fix }) => ({ ...failure(text, fix), machine, topic: 'data' })),
    );
    return servers;
  }

  /** Whether a machine is off and keeps its services. The other hosts then still get their changed files. */
  private canWait({ address, problem }: UnreachableMachine, previous: DeploymentRecord | undefined): boolean {
    return (
      problem.isSilent && previous !== undefined && runsSame(previous.groups, this.request.groups, address)
    );
  }

  /** Lists the servers whose firewall rules the deploy manages. An inactive firewall keeps its rules. */
  private withRules(servers: readonly Server[]): readonly Server[] {
    return servers.filter(({ facts }) => this.request.opensPorts && facts.firewalls.length > 0);
  }

  private async tryNetwork(servers: readonly Server[]): Promise<void> {
    const placed = servers.filter(({ facts, address }) => facts.interfaces.has(address));
    this.findings.push(...(await new NetworkCheck(this.request, placed).findings()));
  }

  private async configure(server: Server): Promise<void> {
    const { name } = this.pool.settings;
    await writeExclusions(name, server);
    const verdict = await filterSyslog(name, server);
    if (verdict !== undefined) this.findings.push({ ...verdict, machine: server.login, topic: 'logs' });
  }

  private async provideDocker({ machine, login, offer }: Server): Promise<void> {
    if (offer === undefined) return;
    const { packages } = offer;
    this.pool.io.print(`${login}: installing ${packages.join(', ')}`);
    const command = withArguments(this.request.scripts.docker, 'install', ...packages);
    await execOrThrow(machine, command, `${login}: Docker cannot be installed`, {
      limitSeconds: UPDATE_SECONDS,
    });
  }

  /** Sends the missing images, and starts each with the options of its units. */
  private async tryImages(
    servers: readonly Server[],
    previous: DeploymentRecord | undefined,
    keepsArchives: boolean,
  ): Promise<void> {
    const { pool, request } = this;
    // A machine that is removed from the code may be the only one with an image.
    const { reached } = await pool.survey([...pool.settings.machines, ...(previous?.machines ?? [])]);
    const findings = await new ImageSupply(pool, request, this.machineOf, keepsArchives).use(
      [...new Set(reached)],
      (provide) =>
        inParallel(servers, async (server) => {
          const verdicts = await this.testImages(server, provide(server));
          return verdicts.map((verdict) => ({ ...verdict, machine: server.login, topic: 'images' }));
        }),
    );
    this.findings.push(...findings.flat());
  }

  private async testImages(
    { machine, address }: Server,
    provided: Promise<readonly Verdict[]>,
  ): Promise<readonly Verdict[]> {
    try {
      const warnings = await provided;
      await inParallel(imageTestRuns(this.request.groups, address), ({ image, options }) =>
        assertUsable(new MachineEngine(machine), image, options),
      );
      return [ok('all start, and have what their services need'), ...warnings];
    } catch (error) {
      if (!(error instanceof RollOutError)) throw error;
      return [
        failure(error.message, 'fix that on the machine, or change the image or the limit that it names'),
      ];
    }
  }

  private async keepImages(server: Server): Promise<void> {
    const { pool, groups } = this.request;
    await removeOldImages(pool.name, groups, server);
    const unsaved = await saveImages(pool.name, imagesAt(groups, server.address), server);
    if (unsaved.length === 0) return;
    const verdict = warning(
      `cannot save ${unsaved.join(', ')}, so its units cannot load it after docker system prune`,
      'free 2 GiB more than the images take in /var/lib/brokers',
    );
    this.findings.push({ ...verdict, machine: server.login, topic: 'images' });
  }

  private assertFit(outcome: string): void {
    if (this.findings.some(hasFailed))
      throw new AgentError(
        `${this.tableOf(this.problems)}\n${outcome} All findings: npx cdktf-brokers check ${this.request.pool.stack}`,
      );
  }

  private tableOf(findings: readonly Finding[]): string {
    return tableOf(findings, this.pool.settings.machines.length);
  }

  private printPorts(): void {
    this.pool.io.print(portsNotice(this.request));
  }
}

/** Lists what the command has skipped on a server. The deploy tries it before it changes a service. */
function listUntried(
  { login: machine, offer }: Server,
  { awaitsRules, isFit }: { readonly awaitsRules: boolean; readonly isFit: boolean },
): readonly Finding[] {
  const network = notChecked(
    'another firewall may block the hosts',
    'the deploy tests the network after it has opened the ports',
  );
  const images = notChecked(
    'they may fail to arrive or to start',
    isFit
      ? 'the deploy tests them after it has installed Docker'
      : 'they are tested once all other checks pass',
  );
  return [
    ...(awaitsRules ? [{ ...network, machine, topic: 'network' }] : []),
    ...(isFit && offer === undefined ? [] : [{ ...images, machine, topic: 'images' }]),
  ];
}
