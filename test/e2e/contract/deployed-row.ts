import { run } from '../../../scripts/command';
import type { ContractOutputs, ContractSettings } from '../apps/contract';
import { Deployment } from '../support/deployment';
import { expectNoLoss } from '../support/steady-traffic';
import { Traffic } from '../traffic/traffic';
import { Pairs } from '../../certificates/pairs';
import { Login, Row } from './row';
import { Product, ROWS } from './rows';

/** The product of a row with TLS, whose first certificate has the name `first`. */
export class DeployedRow extends Deployment<ContractSettings> {
  public readonly servers: readonly string[];
  public readonly pairs: Pairs;
  public readonly tls: NonNullable<ContractSettings['tls']>;

  private constructor(
    public readonly row: Row,
    private readonly image: string,
    settings: ContractSettings,
  ) {
    super(settings, 'contract');
    const group = `${settings.prefix}-it`;
    this.servers = row.servers.map((server) => `${group}-${server}`);
    this.pairs = Pairs.within(settings.subnet, [`${group}-1`, `${group}-2`, `${group}-3`]);
    this.tls = { authority: this.pairs.authority, shown: this.pairs.issue('first') };
    this.change({ tls: this.tls });
  }

  /** Builds the images. Deploys nothing. */
  public static async of(
    product: Product,
    place: Pick<ContractSettings, 'prefix' | 'subnet' | 'servers' | 'front' | 'users'>,
  ): Promise<DeployedRow> {
    const { ROW: row } = await ROWS[product]();
    const image = `${place.prefix}:brief`;
    const images = await row.images(image);
    return new DeployedRow(row, image, { ...place, product, images, value: row.values[0] });
  }

  /** Returns the login of `name`, or of the administrator. */
  public async loginOf(name?: string): Promise<Login> {
    const { endpoint, administrator, passwords } = await this.outputs<ContractOutputs>();
    const user = name ?? administrator;
    return { endpoint, user, password: passwords[user] ?? '', authority: this.pairs.authority };
  }

  /** Lists the names of the certificates that the hosts show at `ports`. */
  public async shown(ports = this.row.tlsPorts): Promise<readonly string[]> {
    return this.pairs.shownAt((await this.outputs<ContractOutputs>()).addresses, ports);
  }

  /** Runs `change` beside the traffic of the user `app`, and expects that nothing is lost. */
  public async underTraffic<Result>(
    what: string,
    change: (traffic: Traffic) => Promise<Result>,
  ): Promise<Result> {
    const traffic = await Traffic.start(this.row.client(await this.loginOf('app')));
    const changed = change(traffic);
    // A failed change explains lost traffic, so its error comes first.
    await Promise.allSettled([changed])
      .then(() => expectNoLoss(what, traffic))
      .finally(() => changed);
    return changed;
  }

  public override async remove(): Promise<void> {
    await super.remove();
    this.pairs.remove();
    // Not every row builds one.
    await run('docker', ['rmi', this.image]);
  }
}
