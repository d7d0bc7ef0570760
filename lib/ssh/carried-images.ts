import { AssetType, TerraformAsset, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { ValidationError } from '../core/model/errors';
import { SoftwareSpec } from '../core/model/hosts/service';
import { describeValue } from '../core/model/options/unresolved';
import { listBesideStack } from '../core/terraform/synth/beside-stack';
import { ImageSelector } from '../images/image-selector';
import { isOfficialByDefault, withOfficialDefault } from '../images/image-source';
import { Mirrors, mirrorsOf } from '../images/mirrors';
import { RECIPES_FOLDER } from '../images/recipes';
import { formatPushCommand, nameInRegistry } from '../images/registry';
import { TRANSFERRED_FILE, TransferredImage } from '../images/wanted-image';
import { SshPreparation } from './agent/request';
import { SshPlatformProps } from './ssh-platform-props';

/** The images that a deploy sends to the machines of a platform. */
export class CarriedImages {
  private readonly byName = new Map<string, TransferredImage>();
  private readonly selector: ImageSelector;
  private readonly mirrors: Mirrors;
  private readonly recipes: TerraformAsset;

  public constructor(
    private readonly platform: Construct,
    private readonly props: SshPlatformProps,
  ) {
    this.selector = new ImageSelector(platform, withOfficialDefault(props));
    this.mirrors = mirrorsOf(platform, props.mirrors);
    this.recipes = new TerraformAsset(platform, 'Recipes', {
      path: RECIPES_FOLDER,
      type: AssetType.DIRECTORY,
    });
    listBesideStack(platform, TRANSFERRED_FILE, () => this.imagesAndRecipes.images);
  }

  public get imagesAndRecipes(): Pick<SshPreparation, 'images' | 'recipes'> {
    return { images: [...this.byName.values()], recipes: this.recipes.path };
  }

  /** @throws ValidationError when there is no such image, or an archive would lose its name */
  public nameFor(software: SoftwareSpec): string {
    const found = this.imageFor(software);
    const keepsSource = found.order !== undefined && isOfficialByDefault(found.order, this.props);
    const image = { ...found, ...(keepsSource && { keepsSource }), mirrors: this.mirrors };
    this.byName.set(image.name, image);
    return image.name;
  }

  private imageFor(software: SoftwareSpec): Omit<TransferredImage, 'mirrors'> {
    const { name, order } = this.selector.select(software);
    const { registry } = this.props.images ?? {};
    if (order !== undefined && registry !== undefined) {
      const pushCommand = formatPushCommand(TerraformStack.of(this.platform).node.id, registry);
      return { name: nameInRegistry(registry, order), order, pulls: true, pushCommand };
    }
    if (order !== undefined) return { name, order, pulls: true };
    if (/^\w[\w.:/-]*$/.test(name)) return { name, pulls: this.props.images?.local !== true };
    throw new ValidationError(
      this.platform,
      `an image that is sent over SSH must be NAME:TAG, got ${describeValue(name)}: give it a tag, because digests are lost in the transfer`,
    );
  }
}
