/** The files that user data is made of. */
import { SCRIPTS_DIRECTORY } from '../core/model/service';
import { NamedSecret } from '../core/model/secret';
import { PRIVATE_KEY_FORM } from '../core/model/secret-form';
import { BUNDLE_PATH, bundleOf, withoutRepeats } from '../core/node/bundle';
import { nodeScript, pythonScript } from '../core/node/script';
import { HOST_DIRECTORY } from '../core/node/machine-folders';
import { ServicePlace } from '../machine/service-place';

/** The program by which a machine fetches secrets. */
const FETCH_PATH = `${HOST_DIRECTORY}/fetch-secrets`;
/** One file with the machine's other scripts, which compress better together. */
export const HOST_BUNDLE_PATH = `${HOST_DIRECTORY}/bundle`;

/** A file of the document: plain text, text to be packed, a script of the group, or a secret. */
export interface Part {
  readonly path: string;
  readonly permissions: string;
  readonly kind: 'plain' | 'packed' | 'script' | 'secret';
  readonly text: string;
  /** Whether the part belongs to a service, so that a roll-out can bring it after the first boot. */
  readonly ofService?: boolean;
}

/** Returns `unpack` for each service with a folder, and `install-files` unless a main service has it. */
export function scriptsBesideMain(places: readonly ServicePlace[]): readonly Part[] {
  const others = places.filter(({ folder }) => folder !== undefined);
  const unpacking = others.map(({ unpack }) => script(unpack, nodeScript('unpack').text));
  return others.length < places.length ? unpacking : [installFiles(), ...unpacking];
}

export function plain(path: string, text: string): Part {
  return { path, permissions: '0644', kind: 'plain', text };
}

export function fetchProgram(): Part {
  return script(FETCH_PATH, pythonScript('fetch-secrets').text);
}

export function imageProgram(): Part {
  return script(`${HOST_DIRECTORY}/fetch-image`, pythonScript('fetch-image').text);
}

export function hostScript(name: string): Part {
  return script(`${HOST_DIRECTORY}/${name}`, nodeScript(`host-${name}`).text);
}

export function script(path: string, text: string): Part {
  return { path, permissions: '0755', kind: 'script', text };
}

export function packed(path: string, permissions: string, text: string): Part {
  return { path, permissions, kind: 'packed', text };
}

export function installFiles(): Part {
  return script(`${SCRIPTS_DIRECTORY}/install-files`, nodeScript('install-files').text);
}

/** Bytes by which a secret may exceed its estimate. An RSA key of 4,096 bits takes 4,400 in Base64. */
export function marginOf({ secret, form }: NamedSecret): number {
  if (secret.generated === true || secret.reference !== undefined) return 0;
  return form === PRIVATE_KEY_FORM ? 4400 : 256;
}

/** Whether `path` is the program that fetches secrets, or one of several lists of their names. */
function isOfFetching(path: string): boolean {
  return path === FETCH_PATH || path.startsWith(`${HOST_DIRECTORY}/secrets-`);
}

/** Compresses both bundles and the machine's other files together, which saves what they have in common. */
export function inOneBundle(parts: readonly Part[]): readonly Part[] {
  const bundles = parts.filter(({ path }) => path === BUNDLE_PATH || path === HOST_BUNDLE_PATH);
  const files = parts.filter(
    ({ path, permissions }) => isOfFetching(path) || (path.startsWith('/etc/') && permissions === '0644'),
  );
  const text = [bundleOf(files), ...bundles.map((bundle) => bundle.text)].join('');
  const others = parts.filter((part) => !bundles.includes(part) && !files.includes(part));
  return [...others, packed(BUNDLE_PATH, '0600', withoutRepeats(text))];
}
