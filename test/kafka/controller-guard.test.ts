import { StateResource } from '../../lib/core/terraform/cli/state-file';
import { findRejection } from '../../lib/core/terraform/guards/early-rejection';
import { logicalId } from '../../lib/core/terraform/names/addresses';
import { made } from './cluster-fixture';

function reject(deployed: string | undefined, isDedicated: boolean, isDestroy = false): string | undefined {
  const { scope } = made(isDedicated ? { dedicatedControllers: {} } : {});
  const record: StateResource = {
    mode: 'managed',
    type: 'terraform_data',
    name: logicalId(scope, ['kafka', 'ControllerPlacement']),
    instances: [{ attributes: { input: { value: deployed } } }],
  };
  return findRejection(scope, deployed === undefined ? [] : [record], isDestroy);
}

describe('dedicatedControllers', () => {
  it('cannot be removed or added', () => {
    expect(reject('dedicated', false)).toMatch(/^kafka was deployed with dedicated.* Set that option again/);
    expect(reject('shared', true)).toMatch(/^kafka was deployed without dedicated.* Remove that option/);
  });

  it.each([
    ['stays set', 'dedicated', true, false],
    ['stays unset', 'shared', false, false],
    ['is set in a state without a record', undefined, true, false],
    ['has changed before a destroy', 'shared', true, true],
  ])('is accepted if it %s', (_, deployed, isDedicated, isDestroy) => {
    expect(reject(deployed, isDedicated, isDestroy)).toBeUndefined();
  });
});
