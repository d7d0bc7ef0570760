import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { must } from '../../../scripts/command';
import { engineImages } from '../../../scripts/engine-images';
import { ROOT } from '../../../scripts/load';
import type { Place } from '../apps/stack';
import type { ValkeyDefaultsSettings } from '../apps/valkey-defaults';
import { Deployment } from '../support/deployment';
import { CheckedValkey, ValkeyAccess } from './checked';
import { imagesWith, Login } from './replication';

export const PROGRAM = 'test/e2e/apps/valkey-defaults';

/** A deployment of the program `valkey-defaults`. Its clients use what `connect` prints. */
export class DefaultReplication extends Deployment<ValkeyDefaultsSettings> {
  public readonly name: string;

  public constructor(place: Place) {
    super({ ...place, images: imagesWith(engineImages().valkey) });
    this.name = `${place.prefix}-valkey`;
    this.useCurrentRelease();
  }

  public useCurrentRelease(): void {
    this.use(join(ROOT, 'dist', `${PROGRAM}.js`));
  }

  /** Returns the address of the HAProxy pair, and the credentials of a user. */
  public async login(user = 'app'): Promise<Required<Omit<Login, 'ca'>>> {
    const { VALKEY_URL = '' } = await this.connect(user);
    const { hostname, port, username, password } = new URL(VALKEY_URL);
    return { host: hostname, port: Number(port), username, password: decodeURIComponent(password) };
  }

  public async checked(): Promise<CheckedValkey> {
    const variables = await this.connect('app');
    return new CheckedValkey(this.name, {
      ...(await this.outputs<Pick<ValkeyAccess, `administrator_${'name' | 'password'}`>>()),
      primary_address: new URL(variables['VALKEY_URL'] ?? '').host,
      sentinels: variables['VALKEY_SENTINELS'] ?? '',
      primary_name: variables['VALKEY_PRIMARY_NAME'] ?? '',
      app_name: variables['VALKEY_USERNAME'] ?? '',
      app_password: variables['VALKEY_PASSWORD'] ?? '',
    });
  }

  /** Adds up the discarded writes that `status` reports, once the servers have counted them. */
  public async countDiscarded(): Promise<number> {
    const wait =
      'while [ -d /var/lib/valkey/offsets ] && ! /opt/brokers/bin/valkey-node leads; do sleep 0.2; done';
    for (let host = 1; host <= (this.settings.hosts ?? 3); host += 1)
      await must('docker', 'exec', `${this.name}-${host}-server`, 'timeout', '60', 'sh', '-c', wait);
    const { output } = await this.brokers('status');
    const reports = output
      .replace(/\s+/g, ' ')
      .matchAll(/failover discarded (?:up to|at least) (\d+) write/g);
    return [...reports].reduce((sum, [, count]) => sum + Number(count), 0);
  }

  private async connect(user: string): Promise<NodeJS.Dict<string>> {
    const { code, stdout, output } = await this.brokers('connect', this.name, `--user=${user}`, '--as=env');
    if (code !== 0) throw new Error(output);
    return parseEnv(stdout);
  }
}
