/** Keeps a changed default `version` away from the data of existing servers. */
import { AgentError } from '../agent-error';
import { runProbe } from '../engine/software-probe';
import { Container } from './service-command';

/**
 * Says which line to add if the code sets no version, and the container has another series than the default.
 * Call it before the image changes. It asks the image of a stopped container, and needs no delivered file.
 *
 * Finds nothing if the release cannot be read, because the deploy may be what restores a lost image.
 */
export async function findDefaultUpgrade({
  engine,
  container,
  declared,
}: Container): Promise<string | undefined> {
  const { version, versionClass, components: [product] = [] } = declared.software;
  if (versionClass === undefined || product === undefined) return undefined;
  const found = await engine.findImage(container);
  if (found === undefined) return undefined;
  const probed = { engine, container, components: [product] };
  const installed = await runProbe(probed, found.id ?? found.reference, found.isRunning, false).catch(
    (error: unknown) => {
      if (error instanceof AgentError) return undefined;
      throw error;
    },
  );
  const release = installed?.components[0]?.release;
  const series = release?.split('.', 2).join('.') ?? version;
  if (series === version) return undefined;
  return (
    `it has ${product.name} ${release}, but no version is set, and the default is ${version}. To keep ${series}, ` +
    `add the line version: ${versionClass}.of('${series}') to the cluster (version: '${series}' in YAML)`
  );
}
