/** Shows in a diff what an ECS machine gets apart from its services. */
import { IResolveContext } from 'cdktf';
import { ENGINE_SETTINGS, UPDATES } from '../../core/node/machine-folders';
import { EFFECTS } from '../../rollout/delivery/effects';
import { showFile } from '../../rollout/delivery/shown-files';
import { renderScriptsDiff, renderSecretsDiff, renderValuesDiff } from '../../rollout/delivery/shown-group';
import { DiffEntry, listDiffEntries } from '../../rollout/delivery/shown-texts';
import { RolledMachine } from '../machine-roll-out';
import { UserData } from '../user-data/user-data';
import { InstanceSpec } from './instance-spec';
import { encryptionOf } from './machine';

/** Files whose change stops all containers of the machine. */
const FILES_THAT_STOP_CONTAINERS: readonly string[] = [ENGINE_SETTINGS, UPDATES];

/** @param hasRollOut whether the agent changes the instance. Otherwise its own resource shows changes */
export function renderMachineDiff(
  context: IResolveContext,
  { userData, instanceTraits, hasSnapshots }: RolledMachine,
  { imageId, systemDisk, dataDisk }: InstanceSpec,
  hasRollOut: boolean,
): readonly DiffEntry[] {
  const { os, docker } = userData;
  const disks = { systemDisk: encryptionOf(systemDisk), dataDisk: encryptionOf(dataDisk) };
  // A roll-out replaces the system disks if the properties include an image.
  const image = instanceTraits.image === undefined ? imageId : undefined;
  return [
    ...renderMachineFilesDiff(userData),
    ...renderSecretsDiff(context, EFFECTS.noRestart, userData.machineSecrets),
    ...renderValuesDiff(EFFECTS.newMachines, 'machine', { image, os, docker, ...disks }),
    ...renderValuesDiff(EFFECTS.noRestart, 'machine', hasSnapshots ? { hasSnapshots } : {}),
    ...renderValuesDiff(EFFECTS.restart, 'instance', hasRollOut ? instanceTraits : {}),
  ];
}

/** Shows the files and scripts of a machine. The units are shown with their services. */
export function renderMachineFilesDiff({ machineFiles, machineScripts }: UserData): readonly DiffEntry[] {
  return [
    ...machineFiles.flatMap(({ path, text }) =>
      listDiffEntries(
        FILES_THAT_STOP_CONTAINERS.includes(path) ? EFFECTS.restart : EFFECTS.noRestart,
        showFile({ path, text }),
      ),
    ),
    ...renderScriptsDiff(machineScripts.map(({ path: name, text }) => ({ name, text }))),
  ];
}
