/** Lists the software of a container. */
import { OPENSSL, SoftwareComponent } from '../../../core/model/hosts/components';
import { Command } from '../../../core/model/hosts/service';
import { omitUndefined } from '../../../core/model/options/options';
import { NO_NEW_PRIVILEGES } from '../../../core/node/container-options';
import { AgentError } from '../agent-error';
import { Engine, engineReason } from './engine';
import { inlineScript } from './inline-script';

/** Runs an image without the data and the network of its service. */
const TEMPORARY_RUN = [
  ...['run', '--rm', '--pull=never', '--network=none', '--read-only', '--cap-drop=ALL'],
  ...['--user=0', `--security-opt=${NO_NEW_PRIVILEGES}`, '--no-healthcheck', '--entrypoint='],
];

/** Matches releases such as `27.3.4.1`, `1.1.1w` and `1.8.0_452`. */
const RELEASE = /\d+(?:\.\d+)+(?:[a-z]\b|_\d+)?/;

/** The installed release of a component. */
export interface ComponentVersion {
  readonly name: string;
  /** @default it was not found */
  readonly release?: string;
  /** A distribution's fix changes this, and often not `release`. @default no package has installed it */
  readonly packageVersion?: string;
}

/** The software in a container. */
export interface InstalledSoftware {
  readonly components: readonly ComponentVersion[];
  /** Versions of all system packages, by name. */
  readonly packages: Readonly<Record<string, string>>;
  /** Paths of all jars, if they were asked for. */
  readonly jars: readonly string[];
}

/** A container to ask. */
export interface ProbedContainer {
  readonly engine: Engine;
  readonly container: string;
  readonly components: readonly SoftwareComponent[];
}

/**
 * Lists the software of a container, or that of its `image` if it does not run.
 * @throws AgentError if neither answers
 */
export async function runProbe(
  { engine, container, components }: ProbedContainer,
  image: string,
  isRunning: boolean,
  listsJars: boolean,
): Promise<InstalledSoftware> {
  const probe = buildProbe(components, listsJars);
  const inside = isRunning ? await engine.runUntruncated(['exec', container, ...probe]) : undefined;
  // A container that keeps crashing may have exited since it was inspected.
  const { code, stdout, stderr } =
    inside?.code === 0 ? inside : await engine.runUntruncated([...TEMPORARY_RUN, image, ...probe]);
  if (code !== 0) throw new AgentError(`cannot list its software: ${engineReason(stderr)}`);
  return parseProbe(components, stdout);
}

/** Returns a command that needs none of the delivered files. */
function buildProbe(components: readonly SoftwareComponent[], listsJars: boolean): Command {
  const commands = [...components, OPENSSL].map(({ command }) => command);
  return inlineScript('rollout-versions', listsJars ? 'jars' : 'no-jars', ...commands);
}

/** Reads what the command of `buildProbe` has printed for the same `components`. */
export function parseProbe(components: readonly SoftwareComponent[], output: string): InstalledSoftware {
  const listFacts = (kind: string): string[] =>
    output.split('\n').flatMap((line) => (line.startsWith(`${kind} `) ? line.slice(kind.length + 1) : []));
  const packages = Object.fromEntries(
    listFacts('package').map((line) => line.split(' ') as [string, string]),
  );
  const answers = listFacts('component');
  const versions = [...components, OPENSSL]
    .map((component, index) => findVersion(component, answers[index] ?? '', packages))
    .filter(({ name, release }) => name !== OPENSSL.name || release !== undefined);
  return { components: versions, packages, jars: listFacts('jar').sort() };
}

function findVersion(
  { name, packagePattern = '' }: SoftwareComponent,
  answer: string,
  packages: InstalledSoftware['packages'],
): ComponentVersion {
  const pattern = new RegExp(`^(?:${packagePattern})$`);
  const candidates = Object.entries(packages).flatMap(([each, version]) =>
    pattern.test(each) ? version : [],
  );
  const release = findRelease(answer) ?? findRelease(candidates[0] ?? '');
  // A package of another release is a second copy, which the service does not use.
  const packageVersion = candidates.find((version) => findRelease(version) === release);
  return { name, ...omitUndefined({ release, packageVersion }) };
}

function findRelease(text: string): string | undefined {
  return RELEASE.exec(text)?.[0];
}
