/** Keeps Terraform from deleting the volumes in a state of format 6 or earlier. */
import { addressOf, StateResource } from '../core/terraform/cli/state-file';
import { ConfigurationFile } from '../core/terraform/expressions/references';

/** The attributes of a `docker_volume`. */
interface StoredVolume {
  readonly id?: string;
  readonly labels?: readonly { readonly label: string; readonly value: string }[] | null;
}

/**
 * Says which volumes with `labels` the plan would delete. The code has no `removed` block for a volume that
 * it no longer declares, and a destroy ignores these blocks.
 * @param mayDestroy is asked only if the state has such volumes
 */
export function findVolumeLoss(
  { removed = [] }: ConfigurationFile,
  state: readonly StateResource[],
  labels: Readonly<Record<string, string>>,
  mayDestroy: () => boolean,
): string | undefined {
  const storedOf = ({ instances }: StateResource): StoredVolume => instances[0]?.attributes ?? {};
  const hasLabels = (volume: StateResource): boolean =>
    Object.entries(labels).every(([label, value]) =>
      storedOf(volume).labels?.some((each) => each.label === label && each.value === value),
    );
  const volumes = state.filter((each) => each.type === 'docker_volume' && hasLabels(each));
  const lost =
    volumes.length > 0 && mayDestroy()
      ? volumes
      : volumes.filter((volume) => removed.every(({ from }) => from !== addressOf(volume)));
  if (lost.length === 0) return undefined;
  return (
    `This plan would delete the volumes ${lost.map((each) => storedOf(each).id).join(', ')}, ` +
    'because an earlier release has put them into the Terraform state. ' +
    'To keep their data, deploy once with all clusters and hosts of the last deploy, and then repeat this. ' +
    `Or run this in the stack's folder first: terraform state rm ${lost.map(addressOf).join(' ')}\n` +
    "To delete their data, set removalPolicy: 'delete' on the platform."
  );
}
