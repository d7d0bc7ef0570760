import { App, TerraformStack, Testing } from 'cdktf';
import { describeSubnetConflict } from '../../lib/docker/agent/subnets';
import { chooseSubnet } from '../../lib/docker/default-subnet';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { GuardedState, stepsOf } from '../core/terraform/guards/guarded-stack';

const app = new App();
const FIRST = chooseSubnet(app, 'shop', []);

describe('the default subnet', () => {
  it('follows from the name of the network', () => {
    expect(FIRST).toMatch(/^10\.213\.\d+\.0\/24$/);
    expect([chooseSubnet(app, 'shop', []), chooseSubnet(app, 'mail', []) === FIRST]).toEqual([FIRST, false]);
  });

  it('avoids one in use', () => {
    const next = chooseSubnet(app, 'shop', [{ name: 'other', subnet: FIRST.replace('.0/24', '.128/25') }]);
    expect(next).not.toBe(FIRST);
  });

  it('that is taken is reported with a free one', () => {
    const given = { network: 'shop', subnet: FIRST };
    const declared = { ...given, isDefaultSubnet: true } as const;
    const local = { subnet: FIRST };
    const advice = `subnet: '${chooseSubnet(app, 'shop', [local])}'`;
    expect(describeSubnetConflict(given, [{ ...local, name: 'other' }])).toContain(advice);
    expect(describeSubnetConflict(declared, [local])).toContain(advice);
    expect(describeSubnetConflict(given, [local])).toBeUndefined();
    expect(describeSubnetConflict(declared, [{ ...local, name: 'shop' }, local])).toBeUndefined();
  });

  it('is rejected where all are in use', () => {
    expect(() => chooseSubnet(app, 'shop', [{ subnet: '10.1.2.3/8' }])).toThrow(
      'set subnet to a free network',
    );
  });

  it('is rejected for a state that has another, with the subnet to set', async () => {
    const skipped = chooseSubnet(app, 'shop', [{ subnet: FIRST }]);
    const records = (subnet?: string): object => {
      const props = { networkName: 'shop', ...(subnet !== undefined && { subnet }) };
      return stepsOf((stack) => new DockerPlatform(stack, 'docker', props), /_(?:chosenSubnet|preflight)_/);
    };
    const state = new GuardedState();
    expect(
      await state.apply(JSON.parse(JSON.stringify(records()).replaceAll(FIRST, skipped)) as object),
    ).toBe('');
    expect(await state.apply(records())).toContain(`set subnet: '${skipped}'`);
    expect(await state.apply(records(skipped))).toBe('');
  });

  it('avoids that of another platform', () => {
    const stack = new TerraformStack(new App(), 'test');
    new DockerPlatform(stack, 'named', { subnet: FIRST });
    new DockerPlatform(stack, 'chosen', { networkName: 'shop' });
    const subnets = Testing.synth(stack, true).match(/(?<="subnet": ")[^"]+/g);
    expect(new Set(subnets).size).toBe(2);
  });
});
