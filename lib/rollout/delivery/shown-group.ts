/**
 * Selects the values that a group's diff shows.
 *
 * They are triggers of the roll-out resource. As its `input` they could be updated in place, but Terraform
 * would then print all of them a second time, as the changed `output`.
 */
import { IResolveContext } from 'cdktf';
import { GroupSpec, HostSpec } from '../../core/model/hosts/host';
import { withPlaceholders } from '../../core/model/hosts/host-placeholders';
import { NODE_CERTIFICATE_PATH, ScriptSpec, ServiceSpec } from '../../core/model/hosts/service';
import { describeJson } from '../../core/model/hosts/shown-parts';
import { NamedSecret } from '../../core/model/secrets/secret';
import { describeReference } from '../../core/model/secrets/secret-reference';
import { shortDigest } from '../../core/model/text/digest';
import { packScripts } from '../../core/node/archive';
import { deliveredFiles, MANIFEST_PATH } from '../../core/node/bundle';
import { ContainerSettings } from '../../core/node/container-options';
import { effectiveUnitWithoutSettings } from '../../core/node/effective-unit';
import { fetchedSecrets } from '../../core/node/secret-references';
import { terraformText } from '../../core/terraform/expressions/text';
import { Effect, effectOfFile, EFFECTS, secretsByEffect } from './effects';
import { digestExpression } from './secrets';
import { showFile } from './shown-files';
import { DiffEntry, layOutDiff, listDiffEntries, ShownPart } from './shown-texts';

/** The key that lists where each service runs. */
export const PLACEMENT = 'starts if added, and stops if removed';
/** The key of the trigger that is unknown while the hosts differ from the code. */
export const REPAIRS = 'starts or repairs what differs';

const USUAL_PERMISSIONS = '0644 root';
/** Terraform's time grows with the product of a resource's values and its sensitive values. */
const MAX_NAMED_SECRETS = 200;

/** How a platform runs a service. */
export interface ShownContainer {
  readonly settings: ContainerSettings;
  /** Text of its systemd unit. @default it has none */
  readonly unit?: string;
  /** Name of the container whose network it shares. @default none */
  readonly networkOf?: string | undefined;
}

/** What a platform adds to the diff of a group. */
export interface PlatformDiff {
  readonly containerOf: (host: HostSpec, service: ServiceSpec) => ShownContainer;
  /** @default none */
  readonly parts?: readonly ShownPart[];
  /** Replaces all effects, for a platform that changes no running host. @default none */
  readonly only?: Effect;
}

/** Returns the part of a roll-out's triggers that shows the services of a group. */
export function renderGroupDiff(
  context: IResolveContext,
  group: GroupSpec,
  { containerOf, parts = [], only }: PlatformDiff,
): object {
  const placed = group.hosts.flatMap((host) => host.services.map((service) => ({ host, service })));
  const services = [...Map.groupBy(placed, ({ service }) => service.name)].map(([name, all], index) => ({
    title: `service ${name}`,
    isUntitled: index === 0 && name === all[0]?.service.software.kind,
    hosts: all.map(({ host, service }) => ({
      ...host,
      values: [
        ...renderContainerDiff(host, containerOf(host, service)),
        ...renderFilesDiff(host, service),
        // The last file of an archive has its digest.
        ...renderScriptsDiff(packScripts(service.scripts).slice(-1)),
        ...[...secretsByEffect(service)].flatMap(([effect, all]) => renderSecretsDiff(context, effect, all)),
      ],
    })),
  }));
  const withOnly = (part: ShownPart, effect: Effect): ShownPart => ({
    ...part,
    hosts: part.hosts.map((host) => ({ ...host, values: host.values.map((each) => ({ ...each, effect })) })),
  });
  return {
    // Terraform prints a `name` even if it is unchanged.
    name: terraformText(describeGroup(group)),
    ...layOutDiff(
      context,
      [...services, ...parts].map((part) => (only ? withOnly(part, only) : part)),
    ),
    [PLACEMENT]: Object.fromEntries(
      placed.map(({ host, service }) => [`${service.name} on ${host.name}`, host.address]),
    ),
  };
}

/**
 * Returns the trigger that repeats a roll-out for a change that no other value shows.
 * @param digest is `RequestFile.hostsDigest`
 * @param ids bare expressions for the ids of resources, so that the next deploy finishes one that was killed
 *   after any of them. `replace_triggered_by` would not
 */
export function renderRevision(digest: string, ids: readonly string[]): { readonly revision: string } {
  return { revision: `\${substr(sha256(join(" ", [${[`"${digest}"`, ...ids].join(', ')}])), 0, 8)}` };
}

/** A new script takes effect at its next call. */
export function renderScriptsDiff(scripts: readonly ScriptSpec[]): readonly DiffEntry[] {
  const checksum = scripts.length === 0 ? undefined : shortDigest(JSON.stringify(scripts));
  return listDiffEntries(EFFECTS.noRestart, { 'checksum of scripts': checksum });
}

/** Shows that a secret changes, and never its value. Fetching a secret restarts nothing. */
export function renderSecretsDiff(
  context: IResolveContext,
  effect: Effect,
  all: readonly NamedSecret[],
): readonly DiffEntry[] {
  const known = all.filter(({ secret }) => secret.reference === undefined);
  const named: readonly (readonly [string, readonly NamedSecret[]])[] =
    known.length > MAX_NAMED_SECRETS
      ? [['one or more secrets', known]]
      : known.map((each) => [`secret ${each.name}`, [each]]);
  return [
    ...named.map(([name, secrets]) => ({ effect, name, value: digestExpression(context, secrets) })),
    ...fetchedSecrets(all).flatMap((secret) =>
      listDiffEntries(EFFECTS.noRestart, { [`secret ${secret.file}`]: describeReference(secret) }),
    ),
  ];
}

/** Returns a text such as `events: 3 hosts, Kafka 4.3`. */
function describeGroup({ name, hosts }: GroupSpec): string {
  const count = `${name}: ${hosts.length === 1 ? '1 host' : `${hosts.length} hosts`}`;
  const software = hosts[0]?.services[0]?.software;
  if (software === undefined) return count;
  const { kind, label, release, version } = software;
  // A label may continue with the role, as in "Kafka broker".
  const product = label.toLowerCase().startsWith(`${kind} `) ? label.slice(0, kind.length) : label;
  return `${count}, ${product} ${release ?? version}`;
}

function renderContainerDiff(
  host: HostSpec,
  { settings, unit, networkOf }: ShownContainer,
): readonly DiffEntry[] {
  const { environment, ...others } = settings;
  const systemdUnit = unit && shortDigest(withPlaceholders(host)(effectiveUnitWithoutSettings(unit)));
  return [
    ...renderValuesDiff(EFFECTS.restart, 'container', { ...others, networkOf, systemdUnit }),
    ...renderValuesDiff(EFFECTS.restart, 'environment', environment),
  ];
}

/** Shows each member of `values` on one line, with `prefix` before its name. */
export function renderValuesDiff(effect: Effect, prefix: string, values: object): readonly DiffEntry[] {
  return Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : listDiffEntries(effect, { [`${prefix} ${name}`]: describeJson(value) }),
  );
}

/** The other values imply the manifest. */
function renderFilesDiff(host: HostSpec, service: ServiceSpec): readonly DiffEntry[] {
  const texts = deliveredFiles(host, service)
    .filter(({ path }) => path !== MANIFEST_PATH)
    .flatMap((file) => listDiffEntries(effectOfFile(service, file), showFile(file)));
  const permissions = service.files.flatMap((file) => {
    const value = `${file.mode} ${file.owner}`;
    return value === USUAL_PERMISSIONS
      ? []
      : listDiffEntries(effectOfFile(service, file), { [`mode of ${file.path}`]: value });
  });
  const hasNodeTls = service.files.some(({ path }) => path === NODE_CERTIFICATE_PATH);
  return [
    ...texts,
    ...permissions,
    ...listDiffEntries(EFFECTS.fullStop, { 'tls.betweenNodes': hasNodeTls ? 'true' : undefined }),
  ];
}
