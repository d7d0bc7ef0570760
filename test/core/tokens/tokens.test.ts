import { Fn, TerraformStack, TerraformVariable } from 'cdktf';
import * as lib from '../../../lib';
import * as cloud from '../../../lib/alicloud';
import { PLATFORMS, SeveralStacks, ZONES } from '../../alicloud/several-stacks';
import { PLATFORM_CASES } from './platform-cases';
import { probe } from './probe';
import { PRODUCT_CASES } from './product-cases';

describe('a token', () => {
  // The snapshots list every token that is not rejected with the option's name. An accepted one must stay so.
  it.each([...PRODUCT_CASES, ...PLATFORM_CASES])('in %s is resolved or rejected', (...tokenCase) => {
    const outcomes = probe(tokenCase);
    expect(outcomes.filter(({ result }) => result === 'crashed' || result === 'garbled')).toEqual([]);
    const listed = outcomes.filter(({ result }) => result !== 'rejected');
    expect(listed.map(({ input, result }) => `${input}: ${result}`)).toMatchSnapshot();
  });

  it('is rejected with the alternative, also in a subclass', () => {
    class OwnNetwork extends cloud.Network {}
    const { shop } = new SeveralStacks();
    const deletionProtection = new TerraformVariable(shop, 'protect', {}).value as boolean;
    const props = { cidr: '10.0.0.0/16', zones: ZONES, deletionProtection, team: 'shop' };
    expect(() => new OwnNetwork(shop, 'network', props)).toThrow(
      /^shop\/network: deletionProtection must be true or false, got a Terraform expression.*process\.env\.$/,
    );
  });

  it('in Peer.ipv4 names its rule by its expression and stack', () => {
    const namesWith = (...stacks: ('shop' | 'billing')[]): string[] => {
      const app = new SeveralStacks();
      const { connections } = app.addGroup(app.brokers);
      const admit = (stack: TerraformStack): void => {
        const { listValue } = new TerraformVariable(stack, 'offices', {});
        for (const index of [0, 1, 0])
          connections.allowFrom(lib.Peer.ipv4(Fn.element(listValue, index) as string), lib.Port.amqp);
      };
      for (const stack of stacks) admit(app[stack]);
      return Object.keys(app.rulesOf(app.brokers));
    };
    expect(namesWith('shop')).toHaveLength(2);
    expect(namesWith('shop', 'billing')).toEqual([...namesWith('shop'), ...namesWith('billing')].sort());
  });

  it("as the size of the monitoring host's disk does not limit its retention", () => {
    const app = new SeveralStacks();
    const dataDisk = { sizeGiB: new TerraformVariable(app.shop, 'size', {}).numberValue };
    const machines = { monitoring: { instanceType: 'ecs.g8i.large', dataDisk } };
    const platform = PLATFORMS.EcsPlatform(app.shop, app.network, { machines });
    new lib.Monitoring(app.shop, 'metrics', { platform, retentionDays: 90 });
    expect(JSON.stringify(app.synth(app.shop))).toMatch(/retentionPeriod=90/);
  });
});
