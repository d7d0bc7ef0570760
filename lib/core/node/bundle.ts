import { ValidationError } from '../model/errors';
import { HostSpec } from '../model/hosts/host';
import {
  ChangeEffect,
  DELIVERY_DIRECTORY,
  SCRIPTS_DIRECTORY,
  SECRETS_DIRECTORY,
  ServiceSpec,
} from '../model/hosts/service';
import { omitUndefined } from '../model/options/options';

/** Where `install-files` finds the mode, owner and effect of each file. */
export const MANIFEST_PATH = '/etc/brokers/manifest';
/** Where `install-files` finds the lines of `/etc/hosts`. */
export const HOSTS_PATH = '/etc/brokers/hosts';

/** Paths of a new container's bundle, and of the script that unpacks it before the command starts. */
export const BUNDLE_PATH = '/opt/brokers/bundle';
export const UNPACK_PATH = '/opt/brokers/unpack';

/** A file as it is delivered to the container, before secrets are inserted. */
export interface DeliveredFile {
  /** Where the file takes effect. */
  readonly path: string;
  /** Where the platform writes it. */
  readonly deliveredTo: string;
  readonly text: string;
  readonly onChange: ChangeEffect;
  readonly onReplace?: ChangeEffect;
  readonly isDeclarations?: boolean;
  /** Parts by name that a diff shows in place of the text. */
  readonly shownAs?: Readonly<Record<string, string>>;
}

/** Renders the aliases of a host as lines of `/etc/hosts`. */
export function hostNames({ aliases }: HostSpec): string {
  return aliases.map(({ address, name }) => `${address} ${name}\n`).join('');
}

/** Lists a service's files in a fixed order: the manifest, the host names, then the declared files. */
export function deliveredFiles(host: HostSpec, service: ServiceSpec): readonly DeliveredFile[] {
  const files: DeliveredFile[] = [
    manifestOf(service),
    { path: '/etc/hosts', deliveredTo: HOSTS_PATH, text: hostNames(host), onChange: 'none' },
    ...service.files.map(({ path, text, onChange, onReplace, isDeclarations, shownAs }) => ({
      path,
      deliveredTo: DELIVERY_DIRECTORY + path,
      text,
      onChange,
      ...omitUndefined({ onReplace, isDeclarations, shownAs }),
    })),
  ];
  // A bundle is made of whole lines, and an empty line means nothing in every format used here.
  return files.map((file) => (file.text.endsWith('\n') ? file : { ...file, text: `${file.text}\n` }));
}

/** Lists mode, owner, effect and path of each file and secret. `install-files` removes all others. */
function manifestOf({ files, secrets }: ServiceSpec): DeliveredFile {
  const lines = [
    ...files.map(({ mode, owner, onChange, path }) => `${mode} ${owner} ${onChange} ${path}\n`),
    ...secrets.map(
      ({ name, onChange = 'none' }) =>
        `0400 root ${onChange === 'full-stop' ? 'restart' : onChange} ${SECRETS_DIRECTORY}/${name}\n`,
    ),
  ];
  return {
    path: MANIFEST_PATH,
    deliveredTo: MANIFEST_PATH,
    // No diff shows the order of the declarations, so it must not change this text.
    text: lines.sort().join(''),
    onChange: 'none',
  };
}

/**
 * Checks that a bundle can hold the service's files.
 * @throws ValidationError when a line of a file looks like the start of the next one
 */
export function assertBundled(host: HostSpec, service: ServiceSpec): void {
  const marked = bundledFiles(host, service).find(({ text }) => /^@@file \//m.test(text));
  if (marked === undefined) return;
  throw new ValidationError(
    host.name,
    `no line of ${marked.path} may begin with the reserved marker "@@file /"`,
  );
}

function bundledFiles(
  host: HostSpec,
  service: ServiceSpec,
): readonly { readonly path: string; readonly text: string }[] {
  return [
    ...service.scripts.map(({ name, text }) => ({ path: `${SCRIPTS_DIRECTORY}/${name}`, text })),
    ...deliveredFiles(host, service).map(({ deliveredTo, text }) => ({ path: deliveredTo, text })),
  ];
}

/** Joins files into one text for `unpack`, each after a line with its path. Texts must be whole lines. */
export function bundleOf(files: readonly { readonly path: string; readonly text: string }[]): string {
  return files.map(({ path, text }) => `@@file ${path}\n${text}`).join('');
}
