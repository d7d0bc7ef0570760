import { HOST_DIRECTORY } from '../../core/node/machine-folders';
import { AgentError, lastLine } from '../../rollout/agent/engine';
import { IDiskControl } from '../../rollout/rules/control';
import { IMachine } from './machine';

const GUARD = `${HOST_DIRECTORY}/disk-age`;

/** The guard of a machine against a data disk that was rolled back. */
export class DiskAge implements IDiskControl {
  public constructor(private readonly machine: IMachine) {}

  /** @param script text of `host-disk-age` */
  public async install(script: string): Promise<void> {
    const put = `cat >${GUARD}.new && chmod 755 ${GUARD}.new && sync ${GUARD}.new && mv ${GUARD}.new ${GUARD}`;
    await this.require(`${put} && ${GUARD} install`, 'its data disk cannot be watched', script);
  }

  public async rolledBackTo(): Promise<number | undefined> {
    const told = await this.require(`[ ! -x ${GUARD} ] || ${GUARD} older`, 'its data disk cannot be read');
    return told === '' ? undefined : Number(told);
  }

  public async accept(): Promise<void> {
    await this.require(`${GUARD} accept`, 'its data disk cannot be written');
  }

  private async require(command: string, failure: string, input?: string): Promise<string> {
    const { code, stdout, stderr } = await this.machine.exec(command, input === undefined ? {} : { input });
    if (code !== 0) throw new AgentError(`${failure}: ${lastLine(stderr)}`);
    return stdout.trim();
  }
}
