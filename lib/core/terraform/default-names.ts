/** Names for what a construct creates outside Terraform, such as a network. */
import { IConstruct } from 'constructs';
import { NAMES_FROM_PATHS } from '../model/feature-flags';
import { idOf, idsOf, stackNameOf } from './addresses';

/** Returns `<stack>-<construct id>`, which is the same in each instance of a wrapper construct. */
export function nameFromId(construct: IConstruct): string {
  return `${stackNameOf(construct)}-${idOf(construct)}`;
}

/** Returns `<stack>-<ids of the wrappers>-<construct id>`. Omits a wrapper with the id `Default`. */
export function nameFromPath(construct: IConstruct): string {
  const wrappers = idsOf(construct)
    .slice(0, -1)
    .filter((id) => id !== 'Default')
    .flatMap((id) => id.toLowerCase().match(/[a-z\d]+/g) ?? []);
  return [stackNameOf(construct), ...wrappers, idOf(construct)].join('-');
}

/** Returns the one of these two names that the project's context selects. */
export function chooseDefaultName(construct: IConstruct): string {
  const usesPaths = String(construct.node.tryGetContext(NAMES_FROM_PATHS)) === 'true';
  return usesPaths ? nameFromPath(construct) : nameFromId(construct);
}
