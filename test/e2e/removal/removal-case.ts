import { run } from '../../../scripts/command';
import type { RemovalSettings } from '../apps/removal';
import { Login } from '../contract/row';
import { ROWS } from '../contract/rows';
import { containers } from '../support/containers';
import { Deployment } from '../support/deployment';

interface RemovalOutputs {
  readonly endpoints: readonly string[];
  readonly password: string;
  readonly administratorPassword: string;
}

/** Says of something that it has left the code and stays. */
export const STAYS = "has left the code, and stays: to delete it, deploy it with removalPolicy: 'delete'";

/** A deployment of the app `removal`. */
export class RemovalCase extends Deployment<RemovalSettings> {
  private readonly image: string;
  private readonly group: string;

  public constructor(private readonly first: Omit<RemovalSettings, 'images' | 'whole'>) {
    super({ ...first, images: {}, whole: true }, 'removal');
    this.image = `${first.prefix}:brief`;
    this.group = `${first.prefix}-it`;
  }

  /** Deploys the whole declarations. */
  public async begin(images?: RemovalSettings['images']): Promise<void> {
    const { ROW } = await ROWS[this.first.product]();
    await this.toldOf({ images: images ?? (await ROW.images(this.image)) });
  }

  /** Names a container, e.g. for `1` or `1-broker`. */
  public container(suffix: string): string {
    return `${this.group}-${suffix}`;
  }

  public async startsOf(...suffixes: readonly string[]): Promise<readonly number[]> {
    const found = await containers(suffixes.map((suffix) => this.container(suffix)));
    return found.map(({ startedAt }) => startedAt);
  }

  public async loginOf(user = 'administrator'): Promise<Login> {
    const { endpoints, password, administratorPassword } = await this.outputs<RemovalOutputs>();
    const own = user === 'administrator' ? administratorPassword : password;
    return { endpoint: endpoints[0] ?? '', user, password: own };
  }

  public override async remove(): Promise<void> {
    await super.remove();
    await run('docker', ['rmi', this.image]);
  }
}
