import { Fn, Lazy, TerraformLocal, Token } from 'cdktf';
import { Construct } from 'constructs';
import {
  assertUserDataSize,
  CloudInitFile,
  renderCloudInit,
  USER_DATA_LIMIT_BYTES,
  UserDataPart,
} from './boot/cloud-init';
import { DockerSource, MachineOs, renderDockerInstall } from './boot/docker-install';
import { EngineSettings, renderEngineSettings } from './boot/engine-settings';
import { SYSCTL } from './boot/sysctl';
import { ValidationError } from '../core/model/errors';
import { HostSpec, volumesOf } from '../core/model/host';
import { keepingLast } from '../core/model/last-answer';
import { SCRIPTS_DIRECTORY, SECRETS_DIRECTORY, ServiceSpec } from '../core/model/service';
import { ISecret, NamedSecret } from '../core/model/secret';
import { NOT_EMPTY } from '../core/model/secret-form';
import { describeReference } from '../core/model/secret-reference';
import {
  BUNDLE_PATH,
  bundleOf,
  hostNames,
  HOSTS_PATH,
  machineBundle,
  UNPACK_PATH,
} from '../core/node/bundle';
import { nodeScript, pythonScript } from '../core/node/script';
import { fetchedSecrets, renderSecretReferences } from '../core/node/secret-references';
import { terraformText } from '../core/terraform/text';
import { PackedScript, PackedScripts } from './packed-scripts';
import { packedEstimate, packedExpression } from './packed-text';
import { HOST_DIRECTORY, UPDATES } from '../core/node/machine-folders';
import { ServicePlace } from './service-place';

/** The program by which a machine fetches secrets. */
const FETCH_PATH = `${HOST_DIRECTORY}/fetch-secrets`;
/** The other scripts of the machine in one file, which is smaller than each for itself. */
const HOST_BUNDLE_PATH = `${HOST_DIRECTORY}/bundle`;
const SETTINGS_PATH = `${HOST_DIRECTORY}/settings`;
const DISK_TIMEOUT_SECONDS = 600;

/** A registry that asks for a login. */
export interface RegistryLogin {
  /** Host of the registry, e.g. `acme-registry-vpc.cn-hangzhou.cr.aliyuncs.com`. */
  readonly server: string;
  readonly username: string;
  readonly password: ISecret;
}

/** Settings of the user data of a machine. */
export interface UserDataProps {
  /** The host, asked again at synth. */
  readonly host: () => HostSpec;
  /** Image of the container of one of its services, with registry and tag. */
  readonly imageOf: (service: ServiceSpec) => string;
  readonly os: MachineOs;
  readonly docker: DockerSource;
  readonly engine: EngineSettings;
  /** Scripts of the group. */
  readonly scripts: PackedScripts;
  readonly registryLogin?: RegistryLogin;
  /** Names the updates that its system has; a machine that starts now has those that there are. */
  readonly updates?: string;
  /** Whether the machine has a RAM role, with which it can fetch secrets. */
  readonly hasRole: boolean;
  /** How the disk of the data names itself, usually a token; none for a host without volumes. */
  readonly diskSerial?: string;
}

/** A file of the machine, as text. */
export interface MachineFile {
  readonly path: string;
  /** Octal, e.g. `0644`. */
  readonly permissions: string;
  readonly text: string;
}

/** A file of the document: plain text, text to be packed, a script of the group, or a secret. */
interface Part {
  readonly path: string;
  readonly permissions: string;
  readonly kind: 'plain' | 'packed' | 'script' | 'secret';
  /** Makes what a Terraform expression for it is made of. */
  readonly text: () => string;
}

/**
 * The user data of one machine: a cloud-init document with a unit for each service of the host, a bundle of their files, and what the
 * machine needs for them. It is put together by Terraform, since secrets are known only there.
 */
export class UserData extends Construct {
  /** Base64, as the instance wants it. */
  public readonly base64: string;
  /** The same for a process that Terraform starts, whose output it would hide because of the secrets. */
  public readonly shownBase64: string;
  /** Terraform's condition that the platform takes it. */
  public readonly fits: string;
  /** Expressions by path, of secrets by value, made once: in the middle of a synth that is dear. */
  private readonly expressions = new Map<string, string>();
  /** Parts of the document for a host. */
  private readonly partsOf = keepingLast((host: HostSpec) => this.takeApart(host));

  public constructor(
    scope: Construct,
    id: string,
    private readonly props: UserDataProps,
  ) {
    super(scope, id);
    for (const part of this.scriptParts()) this.expressions.set(part.path, this.script(part).expression);
    for (const path of this.packedPaths()) {
      const text = Lazy.stringValue({ produce: () => terraformText(this.textOf(path)) });
      this.expressions.set(path, packedExpression(this, path, text));
    }
    for (const part of this.parts().filter(({ kind }) => kind === 'secret')) this.expression(part);
    const document = new TerraformLocal(
      this,
      'document',
      Lazy.stringValue({ produce: () => this.render(this.parts(), (part) => this.expression(part)) }),
    );
    this.base64 = Fn.base64encode(document.asString);
    this.shownBase64 = Token.asString(Fn.nonsensitive(Fn.sensitive(this.base64)));
    this.fits = `\${length(local.${document.friendlyUniqueId}) <= ${USER_DATA_LIMIT_BYTES}}`;
    this.node.addValidation({
      validate: () => {
        this.assertRole();
        this.assertSize();
        return [];
      },
    });
  }

  /** Size in bytes as far as it is known before Terraform runs; every secret counts as 64 characters. */
  public get sizeBytes(): number {
    return Buffer.byteLength(this.render(this.parts(), (part) => this.estimate(part)));
  }

  /** Files of the machine itself, and of none of its services; without the disk, which only a deploy tells. */
  public get machineFiles(): readonly MachineFile[] {
    const files = this.parts().filter(
      ({ kind, path }) => ['plain', 'packed'].includes(kind) && path !== BUNDLE_PATH,
    );
    return files.map(({ path, permissions, text }) => ({
      path,
      permissions,
      text: path === SETTINGS_PATH ? this.settings(this.props.host(), '') : text(),
    }));
  }

  /** Scripts of the machine itself. */
  public get machineScripts(): readonly MachineFile[] {
    const others = this.parts().filter(({ kind, path }) => kind === 'script' && path !== HOST_BUNDLE_PATH);
    return [...this.hostScripts(), ...others].map(({ path, permissions, text }) => ({
      path,
      permissions,
      text: text(),
    }));
  }

  /** Secrets of the machine itself that Terraform knows, by the path of their files. */
  public get machineSecrets(): readonly NamedSecret[] {
    return this.registrySecrets()
      .filter(({ secret }) => secret.reference === undefined)
      .map(({ name, secret }) => ({ name: `${HOST_DIRECTORY}/${name}`, secret }));
  }

  /** With the one that fetches secrets where a user whose password is fetched may be added until the synth. */
  private scriptParts(): readonly Part[] {
    const now = this.parts().filter(({ kind }) => kind === 'script');
    return this.props.hasRole ? [...now, fetchProgram()] : now;
  }

  /** Known now, unlike the texts, and as for the scripts. */
  private packedPaths(): ReadonlySet<string> {
    const now = this.parts().filter(({ kind }) => kind === 'packed');
    const lists = this.props.hasRole ? this.places().map(({ fetchList }) => fetchList) : [];
    return new Set([...now.map(({ path }) => path), ...lists]);
  }

  private assertRole(): void {
    const [fetched] = fetchedSecrets(this.secrets());
    if (fetched === undefined || this.props.hasRole) return;
    throw new ValidationError(
      this,
      `${describeReference(fetched)} is fetched by the machine with its RAM role, and it has none: set ramRole`,
    );
  }

  private assertSize(): void {
    const parts = this.parts();
    const estimates = new Map(parts.map((part) => [part, this.estimate(part)]));
    const total = Buffer.byteLength(this.render(parts, (part) => estimates.get(part) ?? ''));
    const shares = parts.map((part): UserDataPart => ({
      name: part.path,
      bytes: estimates.get(part)?.length ?? 0,
    }));
    assertUserDataSize(this, total, shares);
  }

  private render(parts: readonly Part[], content: (part: Part) => string): string {
    return this.template(parts).replace(/@@content:(\d+)@@/g, (_, index: string) => {
      const part = parts[Number(index)];
      return part === undefined ? '' : content(part);
    });
  }

  /** The document with a marker in the place of each part that is no plain text. */
  private template(parts: readonly Part[]): string {
    const files = parts.map(({ path, permissions, kind, text }, index): CloudInitFile => {
      if (kind === 'plain') return { path, permissions, content: text() };
      const encoding = kind === 'secret' ? 'b64' : 'gz+b64';
      return { path, permissions, encoding, content: `@@content:${index}@@` };
    });
    const document = {
      hostname: this.props.host().name,
      files,
      commands: [[UNPACK_PATH, `${HOST_DIRECTORY}/bootstrap`]],
    };
    return terraformText(renderCloudInit(this, document));
  }

  private expression(part: Part): string {
    const key = part.kind === 'secret' ? part.text() : part.path;
    const expression = this.expressions.get(key) ?? Fn.base64encode(key);
    this.expressions.set(key, expression);
    return expression;
  }

  private script({ path, text }: Part): PackedScript {
    return this.props.scripts.pack(path, text());
  }

  /** Text as long as a part will be, where its value is not known yet. */
  private estimate(part: Part): string {
    switch (part.kind) {
      case 'plain':
        return part.text();
      case 'packed':
        return packedEstimate(part.text());
      case 'script':
        return this.script(part).estimate;
      case 'secret':
        return Buffer.alloc(64).toString('base64');
    }
  }

  private textOf(path: string): string {
    return (
      this.parts()
        .find((part) => part.path === path)
        ?.text() ?? ''
    );
  }

  private parts(): readonly Part[] {
    return this.partsOf(this.props.host());
  }

  private takeApart(host: HostSpec): readonly Part[] {
    const { engine, updates } = this.props;
    const places = ServicePlace.allOn(host);
    return [
      plain('/etc/docker/daemon.json', () => renderEngineSettings(this, engine)),
      plain('/etc/sysctl.d/90-brokers.conf', () => SYSCTL),
      ...places.map((place) =>
        packed(`/etc/systemd/system/${place.unit}`, '0644', () =>
          place.renderUnit(this.props.imageOf(place.service)),
        ),
      ),
      plain(SETTINGS_PATH, () => this.settings(host, this.props.diskSerial)),
      ...(updates === undefined ? [] : [plain(UPDATES, () => `${updates}\n`)]),
      { ...script(HOST_BUNDLE_PATH, () => this.hostBundle()), permissions: '0600' },
      script(UNPACK_PATH, () => nodeScript('unpack').text),
      packed(BUNDLE_PATH, '0600', () => machineBundle(host)),
      // Else they are in the one bundle.
      ...(places.length === 1 ? [] : [plain(HOSTS_PATH, () => hostNames(host))]),
      ...this.secretParts(places),
    ];
  }

  private hostBundle(): string {
    return bundleOf(this.hostScripts().map(({ path, text }) => ({ path, text: text() })));
  }

  private hostScripts(): readonly Part[] {
    const { os, docker } = this.props;
    const hostScript = (name: string): Part =>
      script(`${HOST_DIRECTORY}/${name}`, () => nodeScript(`host-${name}`).text);
    const places = this.places();
    return [
      hostScript('bootstrap'),
      hostScript('prepare'),
      hostScript('python'),
      ...(volumesOf(this.props.host()).length === 0 ? [] : [hostScript('data-disk')]),
      script(`${HOST_DIRECTORY}/install-docker`, () => renderDockerInstall(this, os, docker)),
      ...(places.length === 1 ? [] : severalScripts(places)),
    ];
  }

  /** Values that Terraform knows, and for the others where the machine fetches them. */
  private secretParts(services: readonly ServicePlace[]): readonly Part[] {
    const places = [
      ...services.map((place) => ({
        secrets: place.service.secrets,
        directory: place.pathOf(SECRETS_DIRECTORY),
        list: place.fetchList,
      })),
      {
        secrets: this.registrySecrets(),
        directory: HOST_DIRECTORY,
        list: `${HOST_DIRECTORY}/registry.json`,
      },
    ];
    const fetches = fetchedSecrets(this.secrets()).length > 0;
    return [
      ...(fetches ? [fetchProgram()] : []),
      ...places.flatMap(({ secrets, directory, list }): Part[] => [
        ...(fetchedSecrets(secrets).length === 0
          ? []
          : [packed(list, '0600', () => renderSecretReferences(secrets))]),
        ...secrets
          .filter(({ secret }) => secret.reference === undefined)
          .map(({ name, secret }): Part => ({
            path: `${directory}/${name}`,
            permissions: '0400',
            kind: 'secret',
            text: () => secret.value,
          })),
      ]),
    ];
  }

  private secrets(): readonly NamedSecret[] {
    return [...this.props.host().services.flatMap(({ secrets }) => secrets), ...this.registrySecrets()];
  }

  private registrySecrets(): readonly NamedSecret[] {
    const { registryLogin } = this.props;
    return registryLogin === undefined
      ? []
      : [{ name: 'registry-password', secret: registryLogin.password, form: NOT_EMPTY }];
  }

  private places(): readonly ServicePlace[] {
    return ServicePlace.allOn(this.props.host());
  }

  /** Read by the shell scripts of the host: lists separated by spaces; no value needs quoting within single quotes. */
  private settings(host: HostSpec, diskSerial = ''): string {
    const { imageOf, registryLogin } = this.props;
    const places = ServicePlace.allOn(host);
    const values = {
      SERVICE: places.map(({ unit }) => unit).join(' '),
      IMAGE: [...new Set(host.services.map(imageOf))].join(' '),
      REGISTRY: registryLogin?.server ?? '',
      REGISTRY_USER: registryLogin?.username ?? '',
      VOLUMES: places.flatMap(({ volumes }) => volumes).join(' '),
      DISK_SERIAL: diskSerial,
      DISK_TIMEOUT_SECONDS: String(DISK_TIMEOUT_SECONDS),
    };
    return Object.entries(values)
      .map(([name, value]) => `${name}='${value}'\n`)
      .join('');
  }
}

/** Scripts for the machine that the only service of a host has in its bundle, and those that unpack each of several. */
function severalScripts(places: readonly ServicePlace[]): readonly Part[] {
  return [
    script(`${SCRIPTS_DIRECTORY}/install-files`, () => nodeScript('install-files').text),
    ...places.map(({ unpack }) => script(unpack, () => nodeScript('unpack').text)),
  ];
}

function plain(path: string, text: () => string): Part {
  return { path, permissions: '0644', kind: 'plain', text: once(text) };
}

function fetchProgram(): Part {
  return script(FETCH_PATH, () => pythonScript('fetch-secrets').text);
}

function script(path: string, text: () => string): Part {
  return { path, permissions: '0755', kind: 'script', text: once(text) };
}

function packed(path: string, permissions: string, text: () => string): Part {
  return { path, permissions, kind: 'packed', text: once(text) };
}

/** The diff, the user data and the check of its size ask for each text. */
function once(make: () => string): () => string {
  let text: string | undefined;
  return () => (text ??= make());
}
