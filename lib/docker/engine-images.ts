import { Image, ImageConfig } from '@cdktf/provider-docker/lib/image';
import { AssetType, TerraformAsset } from 'cdktf';
import { Construct } from 'constructs';
import { IImageSource } from '../core/images';
import { NeededImage } from '../core/model/image-needs';
import { SoftwareSpec } from '../core/model/service';
import { withRole } from '../compatibility/single-container';
import { assertIdentifiers } from '../core/terraform/identifiers';
import { terraformText } from '../core/terraform/text';
import { BuildSpec } from '../images/build-spec';
import { buildSpecFor, RECIPES_FOLDER } from '../images/recipes';
import { Preflight } from './agent/preflight';

/** A platform's images, each a resource, with the requirements of the services that run it. */
export class EngineImages {
  private readonly byName = new Map<string, { readonly id: string; needed: NeededImage }>();

  private readonly ordered = new Map<string, BuildSpec>();
  private recipes: TerraformAsset | undefined;

  /**
   * @param platform the scope of the resources
   * @param source undefined if the package's own images are used
   */
  public constructor(
    private readonly platform: Construct,
    private readonly source: IImageSource | undefined,
    private readonly config: Pick<ImageConfig, 'provider' | 'dependsOn'>,
  ) {}

  public get needed(): readonly NeededImage[] {
    return [...this.byName.values()].map(({ needed }) => needed);
  }

  /** The requirements as a plan shows them. They are checked again when this changes. */
  public get shown(): readonly string[] {
    return this.needed.map(({ name, needs, openFiles }) => {
      const limit = openFiles === undefined ? [] : [`${openFiles.count} open files`];
      return `${name}: ${terraformText([...Object.keys(needs), ...limit].join(', '))}`;
    });
  }

  /** Describes the images that the deploy builds, and where their build files are next to the stack. */
  public get own(): Pick<Preflight, 'orders' | 'recipes'> {
    return this.recipes === undefined
      ? {}
      : { orders: [...this.ordered.values()], recipes: this.recipes.path };
  }

  /**
   * Returns the id of the image for `software`, a token.
   * @throws ValidationError when the source has no such image
   */
  public idFor(
    software: SoftwareSpec,
    { needs, openFiles }: Pick<NeededImage, 'needs' | 'openFiles'>,
  ): string {
    const { kind, version } = software;
    const name = this.source?.nameFor(this.platform, withRole(software)) ?? this.order(software);
    assertIdentifiers(this.platform, { image: name });
    const image = this.byName.get(name) ?? {
      id: new Image(this.platform, `image-${kind}-${version}`, { name, keepLocally: true, ...this.config })
        .imageId,
      needed: { name, kind, needs: {} },
    };
    image.needed = { ...image.needed, needs: { ...image.needed.needs, ...needs } };
    if (openFiles !== undefined && openFiles.count > (image.needed.openFiles?.count ?? 0))
      image.needed = { ...image.needed, openFiles };
    this.byName.set(name, image);
    return image.id;
  }

  private order(software: SoftwareSpec): string {
    const order = buildSpecFor(this.platform, software);
    this.ordered.set(order.name, order);
    this.recipes ??= new TerraformAsset(this.platform, 'imageRecipes', {
      path: RECIPES_FOLDER,
      type: AssetType.DIRECTORY,
    });
    return order.name;
  }
}
