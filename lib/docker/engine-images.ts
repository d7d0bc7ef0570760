import { Image, ImageConfig } from '@cdktf/provider-docker/lib/image';
import { AssetType, TerraformAsset } from 'cdktf';
import { Construct } from 'constructs';
import { NeededImage } from '../core/model/hosts/image-needs';
import { SoftwareSpec } from '../core/model/hosts/service';
import { assertIdentifiers } from '../core/terraform/names/identifiers';
import { BuildSpec } from '../images/build-spec';
import { ImageSelector } from '../images/image-selector';
import { RECIPES_FOLDER } from '../images/recipes';
import { Preflight } from './agent/input';

/** A platform's images, each a resource, with the requirements of the services that run it. */
export class EngineImages {
  private readonly byName = new Map<string, { readonly id: string; needed: NeededImage }>();

  private readonly ordered = new Map<string, BuildSpec>();
  private readonly imagesByContainer: Record<string, string> = {};
  private recipes: TerraformAsset | undefined;

  /** @param platform the scope of the resources */
  public constructor(
    private readonly platform: Construct,
    private readonly selector: ImageSelector,
    private readonly config: Pick<ImageConfig, 'provider' | 'dependsOn'>,
  ) {}

  public get neededImages(): readonly NeededImage[] {
    return [...this.byName.values()].map(({ needed }) => needed);
  }

  /** Describes the images that the deploy builds, and where their build files are next to the stack. */
  public get own(): Pick<Preflight, 'orders' | 'recipes' | 'imagesByContainer'> {
    return this.recipes === undefined
      ? {}
      : {
          orders: [...this.ordered.values()],
          recipes: this.recipes.path,
          imagesByContainer: this.imagesByContainer,
        };
  }

  /**
   * Returns the id of the image for `software`, a token.
   * @throws ValidationError when the source has no such image
   */
  public idFor(
    software: SoftwareSpec,
    { needs, openFiles }: Pick<NeededImage, 'needs' | 'openFiles'>,
    container: string,
  ): string {
    const { name, order } = this.selector.select(software);
    const { kind, version } = order ?? software;
    if (order !== undefined) this.addBuildSpec(order);
    this.imagesByContainer[container] = name;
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

  /** Returns the name of the image for `software`. */
  public nameFor(software: SoftwareSpec): string {
    return this.selector.select(software).name;
  }

  private addBuildSpec(order: BuildSpec): void {
    this.ordered.set(order.name, order);
    this.recipes ??= new TerraformAsset(this.platform, 'imageRecipes', {
      path: RECIPES_FOLDER,
      type: AssetType.DIRECTORY,
    });
  }
}
