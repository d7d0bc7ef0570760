// @ts-check
// Builds the images that only the tests and the simulator run, on a base from the package's image builder.
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { must, run } from './command.mjs';
import { fingerprint } from './fingerprint.mjs';
import { provideBase } from './image-builder.mjs';
import { step } from './report.mjs';
import { atMost } from './together.mjs';

/**
 * @typedef {object} OwnImage
 * @property {string} name
 * @property {string} directory The folder with the Dockerfile.
 * @property {string} [target] A stage of the Dockerfile.
 * @property {string} [on] The base image, which must be on the engine. Defaults to Debian's release `suite`.
 * @property {string} [suite] Defaults to the stable release.
 * @property {string} expected The usual build time, for the progress line.
 */

/** The image label that holds a digest of the build's inputs. */
const SOURCE_LABEL = 'cdktf-brokers.source';
/** A build mostly uses one CPU core, so two run at a time. */
const inTurn = atMost(2);

/**
 * Builds an image, unless the engine already has an up-to-date one.
 * @param {string} title is shown in the progress lines
 * @param {OwnImage} image
 */
export async function provideOwnImage(title, { name, directory, target, on, suite = 'trixie', expected }) {
  const files = readdirSync(directory).sort();
  const texts = files.map((file) => [file, readFileSync(join(directory, file), 'utf8')]);
  const source = fingerprint(...texts, target, ...(on === undefined ? [] : [await inspect(on, '{{.Id}}')]));
  if ((await inspect(name, `{{index .Config.Labels "${SOURCE_LABEL}"}}`)) === source) return;
  const words = [
    ...['build', '--force-rm', `--tag=${name}`, `--label=${SOURCE_LABEL}=${source}`],
    ...(target === undefined ? [] : [`--target=${target}`]),
    ...[`--build-arg=BASE=${on ?? (await provideBase(suite))}`, directory],
  ];
  const build = async () => {
    const sentence = `The image ${name} could not be built: check that containers reach Debian and Maven Central`;
    await must('docker', words, sentence, {
      output: name.replace(/[/:]/g, '-'),
      env: { DOCKER_BUILDKIT: '0' },
    });
    // Remove the image that had this tag before. The age filter protects parallel builds, still untagged.
    await run('docker', ['image', 'prune', '--force', `--filter=label=${SOURCE_LABEL}`, '--filter=until=5m']);
  };
  await inTurn(() => step(`${title}: building ${name}`, build, expected));
}

/**
 * @param {string} image
 * @param {string} format
 */
async function inspect(image, format) {
  return (await run('docker', ['image', 'inspect', '--format', format, image])).stdout.trim();
}
