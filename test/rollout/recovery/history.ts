/** Applies faults and commands to a deployed model, then recovers it by following the advice of `status`. */
import { Command, commandsIn, execute, status } from './commands';
import { Model, ModelService, Shape } from './model';

/** The most commands that a recovery may take. */
const MOST_COMMANDS = 4;
const CALM_MILLISECONDS = 10_000;

export interface Fault {
  readonly fault:
    | 'killed service'
    | 'hanging service'
    | 'host down'
    | 'emptied disk'
    | 'new disk'
    | 'unmounted disk';
  readonly host: string;
  /** Used only by faults that affect a single service. */
  readonly service: string;
}

export type Step =
  | Fault
  | (Command & { /** Kills the command before its Nth change. */ readonly killAt?: number })
  /** Changes the code, which the next deploy delivers: the image of all services, or the files of one. */
  | { readonly edit: string };

export class History {
  private readonly model: Model;
  private readonly log: string[] = [];
  private hasRestored = false;

  public constructor(shape: Shape) {
    this.model = new Model(shape);
  }

  /** @throws Error with all steps so far, when one of them breaks a rule */
  public async play(steps: readonly Step[]): Promise<void> {
    this.assert((await this.run({ run: 'deploy', isFirst: true })) === '', 'the first deploy fails');
    const { declared } = this.model;
    for (const step of steps) {
      if ('run' in step) await this.run(step, step.killAt);
      else {
        this.log.push(JSON.stringify(step));
        if ('fault' in step) this.inject(step);
        else if (step.edit === 'image') declared.image += 1;
        else declared.files.set(step.edit, (declared.files.get(step.edit) ?? 0) + 1);
      }
    }
    await this.recover();
  }

  private inject({ fault, host, service: name }: Fault): void {
    const own = this.model.services.filter((each) => each.host === host);
    const service = own.find((each) => each.name === name);
    if (fault === 'killed service') service?.end();
    else if (fault === 'hanging service') Object.assign(service ?? {}, { hangs: true });
    else {
      // All other faults include a reboot.
      for (const each of own) Object.assign(each, { isWanted: true, startedAt: undefined });
      const disk = own[0]?.disk ?? { isMounted: true };
      if (fault === 'host down') this.model.hostsDown.add(host);
      if (fault === 'emptied disk') disk.folder = {};
      if (fault === 'new disk') delete disk.folder;
      if (fault === 'unmounted disk') disk.isMounted = false;
    }
    this.model.advance();
  }

  /** Returns the command's error, or an empty string. */
  private async run(command: Command, killAt?: number): Promise<string> {
    const { model } = this;
    const bootstraps = model.bootstraps;
    const startable = this.startableBy(command);
    const { exit, error, violations } = await execute(model, command, killAt);
    this.log.push(`${JSON.stringify(command)}: ${exit} ${error.replaceAll('\n', '\n      ')}`);
    this.hasRestored ||= command.run === 'restore';
    this.assert(violations.length === 0, `it stopped ${violations.join(', ')}, which held the only copy`);
    if (exit === 0) this.assert(model.troubles.length === 0, `exit 0, but ${model.troubles.join('; ')}`);
    const left = startable.filter(({ isWanted }) => !isWanted).map(({ label }) => label);
    const isRejected = error.includes('is gone') && !this.hasCopy;
    this.assert(exit === 'killed' || isRejected || left.length === 0, `it did not start ${left.join(', ')}`);
    const mayBootstrap = command.run === 'deploy' && (command.isFirst ?? command.startsEmpty) === true;
    this.assert(mayBootstrap || model.bootstraps === bootstraps, 'an empty cluster has started');
    return error;
  }

  /** Lists the killed services that `command` has to start, whatever else is broken. */
  private startableBy(command: Command): readonly ModelService[] {
    if (command.run === 'restore') return [];
    const { services, servers, hostsDown } = this.model;
    const isUsable = (host: string): boolean =>
      !hostsDown.has(host) && servers.every((each) => each.host !== host || each.disk?.isMounted !== false);
    const only = command.run === 'restart' ? command.host : undefined;
    return services.filter(({ host, isWanted }) => !isWanted && isUsable(host) && host === (only ?? host));
  }

  /**
   * Manually repairs what no command can repair, and then runs only the commands that `status` and the errors
   * recommend.
   */
  private async recover(): Promise<void> {
    const { model } = this;
    this.log.push('machines and mounts come back');
    model.hostsDown.clear();
    for (const { disk } of model.servers) if (disk !== undefined) disk.isMounted = true;
    const hadCopy = this.hasCopy;
    for (let commands = 0; ; commands++) {
      model.advance();
      await model.clock.pause(CALM_MILLISECONDS);
      const { code, advice } = await status(model);
      this.log.push(`status: ${code} ${advice}`);
      if (code === 0) break;
      this.assert(commands < MOST_COMMANDS, 'the advice of status does not lead to a healthy cluster');
      await this.follow(advice);
    }
    this.assert(model.troubles.length === 0, `status exits 0, but ${model.troubles.join('; ')}`);
    if (!model.shape.hasData) return;
    const allowed = [...(hadCopy ? ['cluster 1'] : []), ...(this.hasRestored ? ['restored'] : [])];
    const data = model.servers[0]?.folder?.data ?? '';
    this.assert(allowed.includes(data), `the cluster has ${data}, and not ${allowed.join(' or ')}`);
  }

  private async follow(advice: string): Promise<void> {
    for (const command of commandsIn(advice)) {
      this.assert(
        !('startsEmpty' in command && this.hasCopy),
        'it is told to start empty, while a copy exists',
      );
      const error = await this.run(command);
      if (error.includes('is gone')) return this.follow(error);
    }
  }

  private get hasCopy(): boolean {
    return this.model.servers.some(({ disk }) => disk?.folder?.data !== undefined);
  }

  private assert(holds: boolean, otherwise: string): void {
    if (!holds) throw new Error([otherwise, ...this.log].join('\n  '));
  }
}
