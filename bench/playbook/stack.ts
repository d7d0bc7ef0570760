/** Runs `cdktf` against simulated servers. */
import { Servers } from '../../simulator/lib';
import { Deployment } from '../deployment';
import { ISide, Workload } from './side';

export class Stack implements ISide {
  private readonly deployment = new Deployment('servers-app');

  public constructor(private readonly servers: Servers) {}

  public preview(workload: Workload): Promise<unknown> {
    return this.declare(workload).diff();
  }

  public deploy(workload: Workload): Promise<unknown> {
    return this.declare(workload).deploy();
  }

  public async readPassword(): Promise<string> {
    return (await this.deployment.outputs<{ password: string }>()).password;
  }

  public remove(): void {
    this.deployment.remove();
  }

  private declare(workload: Workload): Deployment {
    const { logins: machines, sshConfig } = this.servers;
    this.deployment.setContext({ servers: { machines, sshConfig }, workload });
    return this.deployment;
  }
}
