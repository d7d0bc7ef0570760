import { join } from 'node:path';
import { Login } from '../../../examples/rocketmq/clients';
import { ROOT } from '../../../scripts/load';
import type { Place } from '../apps/stack';
import { readPrintedLogin } from '../rocketmq/printed-login';
import { readSetting } from '../rocketmq/servers';
import { Deployment } from '../support/deployment';

export const PROGRAM = 'test/e2e/apps/rocketmq-defaults';

/** A deployment of the RocketMQ program without options. */
export class DefaultRocketMq extends Deployment<Place> {
  public readonly name: string;

  public constructor(settings: Place) {
    super(settings);
    this.name = `${settings.prefix}-it`;
    this.useCurrentRelease();
  }

  public useCurrentRelease(): void {
    this.use(join(ROOT, 'dist', `${PROGRAM}.js`));
  }

  public login(): Promise<Login> {
    return readPrintedLogin(this, this.name);
  }

  /** Lists the containers whose name after that of the cluster matches, e.g. `/broker-a/`. */
  public async containers(pattern: RegExp): Promise<string[]> {
    const own = await this.leftovers(`${this.name}-`);
    return own.filter((name) => /-(?:broker-\w|name-server|proxy)$/.test(name) && pattern.test(name)).sort();
  }

  /** Lists the value of a setting on each broker. */
  public async readSettings(name: string): Promise<readonly (string | undefined)[]> {
    return Promise.all((await this.containers(/broker-\w$/)).map((broker) => readSetting(broker, name)));
  }
}
