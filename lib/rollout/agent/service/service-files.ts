import { SCRIPTS_DIRECTORY } from '../../../core/model/hosts/service';
import { PutChange } from '../../rules/control';
import { AgentError } from '../agent-error';
import { lastLine } from '../engine/engine';
import {
  changeIn,
  comparison,
  Difference,
  differenceIn,
  sumOf,
  UNAPPLIED_LIST_PATH,
} from '../files/checksums';
import { copyInto, FileCopy, renderFlush } from '../files/copies';
import { Container, describeFailure } from './service-command';
import { ServiceStartup } from './service-startup';

/** Compares, delivers and installs the files of a running container. */
export class ServiceFiles {
  /** @param copies the declared scripts, files and secrets */
  public constructor(
    private readonly service: Container,
    private readonly startup: ServiceStartup,
    private readonly copies: readonly FileCopy[],
  ) {}

  public async compare(): Promise<Difference> {
    const answer = await this.startup.exec(comparison(), { input: this.renderSums() });
    if (answer.code !== 0) throw new AgentError(`cannot compare its files: ${lastLine(answer.stderr)}`);
    return differenceIn(answer.stdout, this.copies);
  }

  /** Returns undefined for a container that keeps crashing, or does not start in time. */
  public async compareOnceStarted(): Promise<Difference | undefined> {
    const printed = await this.startup.onceStarted(comparison(), this.renderSums());
    return printed === undefined ? undefined : differenceIn(printed, this.copies);
  }

  /** Copies files into the container, and flushes them, so that a power cut does not empty them. */
  public async deliver(copies: readonly FileCopy[]): Promise<void> {
    if (copies.length === 0) return;
    await copyInto(this.service.engine, this.service.container, copies);
    const flushed = await this.startup.exec(renderFlush(copies));
    if (flushed.code !== 0)
      throw new AgentError(`cannot flush the files to disk: ${describeFailure(flushed)}`);
  }

  /** Installs the delivered files, and returns all changes that the software has not applied. */
  public async install(): Promise<readonly PutChange[]> {
    const installed = await this.startup.exec([`${SCRIPTS_DIRECTORY}/install-files`]);
    if (installed.code !== 0) throw new AgentError(`cannot install the files: ${lastLine(installed.stderr)}`);
    return installed.stdout
      .split('\n')
      .filter((line) => line !== '')
      .map(changeIn);
  }

  public async markApplied(): Promise<void> {
    const { engine, container } = this.service;
    await engine.require(
      ['exec', container, 'rm', '-f', UNAPPLIED_LIST_PATH],
      'cannot mark the delivered files as applied',
    );
  }

  /** @param lines each has an effect and a path */
  public async recordUnapplied(lines: string): Promise<void> {
    const command = ['sh', '-c', `mkdir -p /run/brokers && cat >>${UNAPPLIED_LIST_PATH}`];
    const noted = await this.startup.exec(command, { input: lines });
    if (noted.code !== 0)
      throw new AgentError(`cannot record the pending changes: ${lastLine(noted.stderr)}`);
  }

  /** Returns the `sha256sum` lines of everything declared. */
  private renderSums(): string {
    return this.copies.map(({ to, text }) => `${sumOf(to, text)}\n`).join('');
  }
}
