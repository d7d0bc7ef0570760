import { AlicloudProvider } from '@cdktf/provider-alicloud/lib/provider';
import { App, TerraformStack, Testing } from 'cdktf';
import {
  ALICLOUD_PROVIDER_VERSION,
  constrainAlicloudProvider,
} from '../../../lib/alicloud/provider/provider-version';
import { POLICY_PROVIDER_RELEASE } from '../../../lib/alicloud/agent/permissions/resource-actions';
import { PROVIDER_CALLS_RELEASE } from '../../../simulator/lib';

function requirementOf(constrain: (stack: TerraformStack) => void): Record<string, unknown> {
  const stack = new TerraformStack(new App(), 'stack');
  new AlicloudProvider(stack, 'alicloud', { region: 'cn-hangzhou' });
  constrain(stack);
  const { terraform } = JSON.parse(Testing.synth(stack, true)) as {
    terraform: { required_providers: Record<string, { source: string; version: string }> };
  };
  return terraform.required_providers;
}

describe('the releases of the provider', () => {
  it('are those that the library was checked with', () => {
    expect(
      requirementOf((stack) => {
        constrainAlicloudProvider(stack);
      })['alicloud'],
    ).toEqual({ source: 'registry.terraform.io/aliyun/alicloud', version: ALICLOUD_PROVIDER_VERSION });
  });

  it('are those that the user names', () => {
    expect(
      requirementOf((stack) => {
        constrainAlicloudProvider(stack, '>= 1.289.0, < 1.300.0');
      }),
    ).toMatchObject({ alicloud: { version: '>= 1.289.0, < 1.300.0' } });
  });

  it('default to the exact release of the bindings', () => {
    expect(requirementOf(() => undefined)).toMatchObject({ alicloud: { version: '1.289.0' } });
  });
});

describe('the release that init pins', () => {
  it("is that of the calls against which the policy's table is tested", () => {
    expect(POLICY_PROVIDER_RELEASE).toBe(PROVIDER_CALLS_RELEASE);
  });

  it('is that of the bindings, and the first of the supported range', () => {
    expect(requirementOf(() => undefined)).toMatchObject({ alicloud: { version: POLICY_PROVIDER_RELEASE } });
    expect(ALICLOUD_PROVIDER_VERSION).toBe(`~> ${POLICY_PROVIDER_RELEASE.replace(/\.\d+$/, '')}`);
  });
});
