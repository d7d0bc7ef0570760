import { TerraformOutput, TerraformStack } from 'cdktf';
import { IImageSource } from '../lib/core/images';
import { defined } from '../lib/core/model/options';
import { ISecret } from '../lib/core/model/secret';
import { Secret } from '../lib/core/secret';
import { DockerPlatform } from '../lib/docker/docker-platform';
import { IOutputs } from './logins';

/** Settings of every product's stack. */
export interface ProductStackProps {
  readonly images: IImageSource;
  readonly subnet: string;
  /** Comes before all host names, e.g. `blue-`. @default none */
  readonly prefix?: string;
}

/** Holds a product's props: its own settings, a platform and a name. */
type Placed<Props> = ReturnType<typeof defined<Omit<Props, keyof ProductStackProps>>> & {
  readonly platform: DockerPlatform;
  readonly name: string;
};

/** Runs one product on the Docker engine of this machine, with a user for applications. */
export abstract class ProductStack extends TerraformStack implements IOutputs {
  public output(name: string, value: unknown): void {
    new TerraformOutput(this, name, { value, sensitive: false, staticId: true });
  }

  public outputSecret(name: string, { value }: ISecret): void {
    new TerraformOutput(this, name, { value, sensitive: true, staticId: true });
  }

  /** Creates the platform, and returns the props of the product `kind`. */
  protected place<Props extends ProductStackProps>(kind: string, props: Props): Placed<Props> {
    const { images, subnet, prefix = '', ...settings } = props;
    const name = `${prefix}${kind}`;
    const platform = new DockerPlatform(this, 'docker', { subnet, images, networkName: name });
    return { platform, name, ...defined(settings) };
  }

  protected createAppPassword(): Secret {
    return Secret.generate(this, 'app-password');
  }
}
