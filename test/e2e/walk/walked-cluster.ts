import { setTimeout as sleep } from 'node:timers/promises';
import { eventually, must, run } from '../../../scripts/command';
import { DeployedRow } from '../contract/deployed-row';
import { Login } from '../contract/row';
import { Product } from '../contract/rows';
import { Part, PARTS } from './parts';
import { FIRST_PROGRAM, GUESTS, Program } from './plan';
import { RunningCommand } from './running-command';
import { WalkLog } from './walk-log';

const LOG_LINES = 30;

/** A deploy by one of two programs, or the arguments of `cdktf-brokers`. */
export type Command = Parameters<DeployedRow['launch']>[0];

/** The cluster of a walk: its program, the commands of its operator, and the faults of its hosts. */
export class WalkedCluster {
  /** Writes the first program, without deploying it. */
  public static async of(product: Product, log: WalkLog): Promise<WalkedCluster> {
    const part = PARTS[product];
    const deployment = await DeployedRow.of(
      product,
      { prefix: `e2e-walk-${product}`, subnet: part.subnet },
      'walk',
    );
    const cluster = new WalkedCluster(deployment, part, log);
    cluster.edit(FIRST_PROGRAM);
    return cluster;
  }

  private program = FIRST_PROGRAM;

  private constructor(
    public readonly deployment: DeployedRow,
    public readonly part: Part,
    public readonly log: WalkLog,
  ) {}

  /** Lists the hosts of the present program. */
  public get hosts(): readonly string[] {
    const { grown } = this.part;
    const length = this.program.isGrown && 'hosts' in grown ? grown.hosts : 3;
    return this.deployment.names(...Array.from({ length }, (_, index) => index + 1));
  }

  public edit(program: Program): void {
    const { deployment, part } = this;
    this.program = program;
    deployment.change({
      value: deployment.row.values[program.hasOtherSetting ? 1 : 0],
      users: ['app', GUESTS[program.hasOtherDeclarations ? 1 : 0]],
      hasExtras: program.hasOtherDeclarations,
      props: { ...part.props, ...(program.isGrown && part.grown) },
      tls: program.hasTls ? deployment.tls : undefined,
    });
  }

  /** Returns the credentials of `user`, or of the administrator. They use TLS only where they must. */
  public async loginOf(user?: string): Promise<Login> {
    const login = await this.deployment.loginOf(user);
    const { authority: _, ...plain } = login;
    return this.program.hasTls && this.part.requiresTls === true ? login : plain;
  }

  public async start(command: Command): Promise<RunningCommand> {
    this.log.write(`$ ${typeof command === 'string' ? `deploy with ${command}` : command.join(' ')}`);
    return new RunningCommand(await this.deployment.launch(command), (line) => {
      this.log.write(line);
    });
  }

  /** @throws Error unless `command` succeeds */
  public async mustRun(command: Command): Promise<void> {
    const code = await (await this.start(command)).ended;
    if (code !== 0) throw new Error(`the last command has ended with ${code}`);
  }

  public findLeader(): Promise<string> {
    return eventually('a leader', 60, async () => {
      for (const host of this.hosts) if (await this.part.isLeader(host)) return host;
      return undefined;
    });
  }

  /** Lists the ids of the running servers of `host`. */
  public async listServers(host: string): Promise<readonly string[]> {
    const filters = this.part.servers.map((suffix) => `--filter=name=^${host}${suffix}$`);
    return (await must('docker', 'ps', '--quiet', ...filters)).split('\n').filter((id) => id !== '');
  }

  /**
   * Kills the running servers of `host`. Resolves to the ids of those that it has killed, since a deploy may
   * stop some at the same time.
   */
  public async kill(host: string): Promise<readonly string[]> {
    const ids = await this.listServers(host);
    if (ids.length === 0) return [];
    const { stdout } = await run('docker', ['kill', ...ids]);
    this.log.write(`killed the servers of ${host}`);
    return ids.filter((id) => stdout.includes(id));
  }

  /** Starts killed servers after `seconds`, as a machine does after a crash. A deploy may have removed them. */
  public async revive(ids: readonly string[], seconds = 0): Promise<void> {
    await sleep(seconds * 1000);
    const { output } = await run('docker', ['start', ...ids]);
    this.log.write(`started the killed servers: ${output.trim()}`);
  }

  /** Writes what `status` says to the log, and the last lines of each container. */
  public async logDiagnosis(): Promise<void> {
    const { deployment, log } = this;
    log.write((await deployment.brokers('status', '--verbose')).output);
    const filter = `--filter=name=^${deployment.group}`;
    const listed = await must('docker', 'ps', '--all', filter, '--format={{.Names}} {{.Status}}');
    for (const line of listed.split('\n').sort()) {
      const [name = ''] = line.split(' ');
      const { output } = await run('docker', ['logs', '--timestamps', `--tail=${LOG_LINES}`, name]);
      log.write(`--- ${line}\n${output}`);
    }
  }
}
