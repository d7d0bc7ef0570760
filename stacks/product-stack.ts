import { TerraformOutput, TerraformStack } from 'cdktf';
import { DockerPlatform, IImageSource, ISecret, Secret } from 'cdktf-brokers';
import { ServerGroup } from 'cdktf-brokers/extend';

/** Settings of every product's stack. */
export interface ProductStackProps {
  readonly images: IImageSource;
  readonly subnet: string;
  /** Prefix of all host names, e.g. `blue-`. @default none */
  readonly prefix?: string;
}

/** Holds a product's props: its own settings, a platform and a name. */
type Placed<Props> = Omit<Props, keyof ProductStackProps> & {
  readonly platform: DockerPlatform;
  readonly name: string;
};

/** Runs one product on the local Docker engine, with a user for applications. */
export abstract class ProductStack extends TerraformStack {
  public output(name: string, value: unknown): void {
    new TerraformOutput(this, name, { value, sensitive: false, staticId: true });
  }

  /** Outputs the names and passwords of the user `app` and of the administrator. */
  protected outputLogins(cluster: ServerGroup, appPassword: ISecret): void {
    this.output('app_name', 'app');
    this.outputSecret('app_password', appPassword);
    this.output('administrator_name', cluster.administratorName);
    this.outputSecret('administrator_password', cluster.administratorPassword);
  }

  public outputSecret(name: string, { value }: ISecret): void {
    new TerraformOutput(this, name, { value, sensitive: true, staticId: true });
  }

  /** Creates the platform, and returns the props of the product `kind`. */
  protected place<Props extends ProductStackProps>(kind: string, props: Props): Placed<Props> {
    const { images, subnet, prefix = '', ...settings } = props;
    const name = `${prefix}${kind}`;
    const platform = new DockerPlatform(this, 'docker', {
      subnet,
      images,
      networkName: name,
      removalPolicy: 'delete',
    });
    return { platform, name, ...settings };
  }

  protected createAppPassword(): Secret {
    return Secret.generate(this, 'app-password');
  }
}
