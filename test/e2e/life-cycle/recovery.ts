import { LifeCycle } from '../contract/contract';
import { step } from '../contract/step';
import { expectRecovery } from '../recovery/scenario';

/** `npm run check -- --recovery` selects this step by its title. */
export function recoveryStep(life: LifeCycle): void {
  step('recovers after all hosts died in turn and a disk was lost, with nothing lost', () =>
    expectRecovery(life.cluster, { emptied: 3, late: 2 }),
  );
}
