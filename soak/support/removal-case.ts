import { run } from '../../scripts/command';
import type { RemovalSettings } from '../../test/e2e/apps/removal';
import { Login } from '../../test/e2e/contract/row';
import { buildFrugalImage } from '../../test/e2e/kafka/frugal-servers';
import { frugalImages } from '../../test/e2e/support/test-images';
import { containers } from '../../test/e2e/support/containers';
import { Deployment } from '../../test/e2e/support/deployment';

interface RemovalOutputs {
  readonly endpoints: readonly string[];
  readonly password: string;
  readonly administratorPassword: string;
}

/** A deployment of the app `removal`. */
export class RemovalCase extends Deployment<RemovalSettings> {
  private readonly image: string;
  private readonly group: string;

  public constructor(private readonly first: Omit<RemovalSettings, 'images' | 'whole'>) {
    super({ ...first, images: {}, whole: true }, 'removal');
    this.image = `${first.prefix}:brief`;
    this.group = `${first.prefix}-it`;
  }

  /** Deploys with all declarations. */
  public async begin(images?: RemovalSettings['images']): Promise<void> {
    if (this.first.product === 'kafka') await buildFrugalImage(this.image);
    await this.outputOf({ images: { kafka: this.image, rabbitmq: frugalImages().rabbitmq, ...images } });
  }

  /** Returns the name of a container, e.g. for the suffix `1` or `1-broker`. */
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
