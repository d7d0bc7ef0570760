import { NO_NEW_PRIVILEGES } from '../../core/node/container-options';
import { Engine } from '../../rollout/agent/engine/engine';
import { inlineScript } from '../../rollout/agent/engine/inline-script';
import {
  CLUSTER_ID_SCRIPT,
  DataFolder,
  dataFoldersOf,
  RECORD_FOLDER,
} from '../../rollout/agent/files/data-folder';
import { DeclaredService } from '../../rollout/agent/request';

/**
 * Reaches the data volume of a service through its container, or else through a temporary one.
 * The record of the cluster's id is in the service's container, so only a running container has it.
 */
export function dockerData(
  engine: Engine,
  container: string,
  service: DeclaredService,
): DataFolder | undefined {
  const { data, settings } = service;
  const [volume] = dataFoldersOf(service) ?? [];
  if (data === undefined || volume === undefined) return undefined;
  return new DataFolder(data.replicaSet, async (action, args) => {
    const command = inlineScript(CLUSTER_ID_SCRIPT, action, data.path, RECORD_FOLDER, ...args);
    const answer = await engine.exec(container, command);
    if (answer.code === 0) return answer;
    // Mounting a volume that is missing would create it without its labels.
    const names = await engine.require(
      ['volume', 'ls', '--quiet', `--filter=name=${volume}`],
      'the Docker engine does not answer',
    );
    if (!names.split('\n').includes(volume)) return undefined;
    const [program = '', ...programArgs] = command;
    return engine.run([
      ...['run', '--rm', '--network=none', '--pull=never', '--user=0', '--no-healthcheck'],
      `--security-opt=${NO_NEW_PRIVILEGES}`,
      ...[`--volume=${volume}:${data.path}`, `--entrypoint=${program}`, settings.image, ...programArgs],
    ]);
  });
}
