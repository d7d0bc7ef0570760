import { Aspects, IAspect, TerraformProvider, TerraformResource, TerraformDataSource } from 'cdktf';
import { Construct, IConstruct } from 'constructs';

/**
 * Assigns `provider` to every Alibaba Cloud resource in `scope` that names no provider.
 * Use it in a stack of several regions, with one scope a region. All providers but one then need an alias.
 */
export function useProvider(scope: Construct, provider: TerraformProvider): void {
  Aspects.of(scope).add(new ProviderScope(provider));
}

class ProviderScope implements IAspect {
  public constructor(private readonly provider: TerraformProvider) {}

  public visit(node: IConstruct): void {
    if (!(node instanceof TerraformResource || node instanceof TerraformDataSource)) return;
    if (node.provider === undefined && node.terraformResourceType.startsWith('alicloud_')) {
      node.provider = this.provider;
    }
  }
}
