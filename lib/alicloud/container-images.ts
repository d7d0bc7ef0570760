import { Construct } from 'constructs';
import { withRole } from '../compatibility/single-container';
import { IImageSource } from '../core/images';
import { ValidationError } from '../core/model/errors';
import { assertOptions } from '../core/model/options';
import { assertSecret } from '../core/model/secret';
import { SoftwareSpec } from '../core/model/service';
import { listBesideStack } from '../core/terraform/beside-stack';
import { Mirrors, mirrorsOf } from '../images/mirrors';
import { buildSpecFor } from '../images/recipes';
import { assertRegistry, IMAGES_FILE, WantedImage } from '../images/wanted-image';
import { EcsSettings, RegistryLogin } from './ecs-platform-props';
import { assertExistingBucket, ImageBucket, ImageBucketProps } from './image-bucket';
import { OPTIONS } from './options.generated';

/** Names the images of a platform's containers, and says how they reach the machines. */
export class ContainerImages {
  private readonly mirrors: Mirrors;
  private readonly wanted = new Map<string, WantedImage>();
  private made: ImageBucket | undefined;

  /**
   * @param place is called when the first host is placed
   * @throws ValidationError for options that exclude each other, and for a malformed one
   */
  public constructor(
    private readonly platform: Construct,
    private readonly props: EcsSettings,
    private readonly place: {
      readonly region: () => string;
      readonly agent: () => ImageBucketProps['agent'];
      readonly identity: ImageBucketProps['identity'];
    },
  ) {
    const { registry, registryLogin, imageBucket } = props;
    this.mirrors = mirrorsOf(platform, props.mirrors);
    this.assertOneWay();
    if (registry !== undefined) assertRegistry(platform, 'registry', registry);
    if (imageBucket !== undefined) assertExistingBucket(platform, imageBucket);
    if (registryLogin !== undefined) this.assertLogin(registryLogin);
    listBesideStack(platform, IMAGES_FILE, () => [...this.wanted.values()]);
  }

  /** The bucket, once there is one. */
  public get madeBucket(): ImageBucket | undefined {
    return this.made;
  }

  /** Returns the image bucket, or undefined if machines pull from a registry. */
  public bucket(tags: ImageBucketProps['tags']): ImageBucket | undefined {
    return this.pulls ? undefined : this.anyBucket(tags);
  }

  /** Returns the bucket, creating it on the first call. With a registry, it holds only scripts. */
  public anyBucket(tags: ImageBucketProps['tags']): ImageBucket {
    this.made ??= new ImageBucket(this.platform, 'image-archives', {
      platform: this.props,
      region: this.place.region(),
      agent: this.place.agent(),
      identity: this.place.identity,
      tags,
      mirrors: this.mirrors,
      images: () => (this.pulls ? [] : [...this.wanted.values()]),
    });
    return this.made;
  }

  /**
   * Returns the name of an image for machines with that CPU architecture.
   * @throws ValidationError when there is no such image, or machines cannot pull it
   */
  public nameFor(software: SoftwareSpec, architecture: string): string {
    const { images } = this.props;
    const name = images === undefined ? this.own(software, architecture) : this.named(images, software);
    const { kind, version: series } = software;
    this.wanted.set(`${name} ${architecture}`, { name, kind, series, architecture, mirrors: this.mirrors });
    return name;
  }

  private get pulls(): boolean {
    return this.props.images !== undefined || this.props.registry !== undefined;
  }

  private own(software: SoftwareSpec, architecture: string): string {
    const name = `${buildSpecFor(this.platform, software).name}-${architecture}`;
    const { registry } = this.props;
    return registry === undefined ? name : registry + name.slice(name.indexOf('/'));
  }

  private named(images: IImageSource, software: SoftwareSpec): string {
    const name = images.nameFor(this.platform, withRole(software));
    if (images.local) {
      throw new ValidationError(
        this.platform,
        `image ${name} exists only in a local Docker engine: push it to a registry and use Images.fromRegistry`,
      );
    }
    const [registry = '', ...rest] = name.split('/');
    if (rest.length === 0 || !(/[.:]/.test(registry) || registry === 'localhost')) {
      throw new ValidationError(
        this.platform,
        `image ${name} names no registry: write e.g. acme-registry-vpc.${this.place.region()}.cr.aliyuncs.com/brokers/${name}, ` +
          `or docker.io/${rest.length === 0 ? 'library/' : ''}${name} if Docker Hub is meant`,
      );
    }
    if (!/^[\w.:@/-]+$/.test(name)) {
      throw new ValidationError(
        this.platform,
        `image ${name} contains characters that are not allowed in an image name`,
      );
    }
    return name;
  }

  private assertOneWay(): void {
    const options = this.props.rollOut === false ? [] : (['imageBucket'] as const);
    const ways = (['images', 'registry', ...options] as const).filter(
      (option) => this.props[option] !== undefined,
    );
    if (ways.length > 1) {
      throw new ValidationError(this.platform, `${ways.join(' and ')} exclude each other: keep one`);
    }
    if (this.props.registryLogin === undefined || ways.some((way) => way !== 'imageBucket')) return;
    throw new ValidationError(
      this.platform,
      'registryLogin needs a registry, but the images come through a bucket: set registry, or leave it out',
    );
  }

  private assertLogin(login: RegistryLogin): void {
    assertOptions(this.platform, login, OPTIONS.RegistryLogin, 'registryLogin');
    const { server, username, password } = login;
    assertSecret(this.platform, 'registryLogin.password', password);
    if (!/^[\w.-]+(:\d+)?$/.test(server)) {
      throw new ValidationError(
        this.platform,
        `registryLogin.server must be host or host:port, got ${server}`,
      );
    }
    if (!/^[\w.@+-]+$/.test(username)) {
      throw new ValidationError(
        this.platform,
        `registryLogin.username may have letters, digits and . _ @ + -, got ${username}`,
      );
    }
  }
}
