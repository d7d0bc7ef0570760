import { Annotations } from 'cdktf';
import { Construct } from 'constructs';
import { assertCpus, assertLimits } from './config/limits';
import { addDeclarationSource } from './declared-objects';
import { HostGroup, HostGroupProps } from './host-group';
import { Listener, ListenerTarget } from './listener';
import { ValidationError } from './model/errors';
import { GroupSpec, HostAlias } from './model/hosts/host';
import { LOG_FORMATS } from './model/hosts/log-format';
import { SCRIPTS_DIRECTORY, ServiceSpec } from './model/hosts/service';
import { assertAdvertisable } from './model/network/advertised-addresses';
import { has, OptionKind } from './model/options/option-kinds';
import { assertKind, assertOptions, omitUndefined, OptionNames } from './model/options/options';
import { assertOneOf } from './model/options/values';
import { OperatorSpec } from './model/product/operator';
import { ClientPort, Product } from './model/product/product';
import { SoftwareVersion } from './model/product/software-version';
import { Login } from './model/secrets/login';
import { assertSecret, ISecret } from './model/secrets/secret';
import { TlsRoute } from './model/tls/client-tls';
import { ServedTls } from './model/tls/tls';
import { ClientAccess, describeDefaultAccess, summariseGroup, usersOn, wayInTo } from './operator-spec';
import { OPTIONS } from './options.generated';
import { addPageUrl } from './page-url';
import { IPlatform } from './platform';
import { ISavable, BackupAttachment, SavedCluster } from './savable';
import { Secret } from './secret';
import { CommonSettings, ServerGroupProps } from './server-group-props';
import { setSummaryEntry } from './summary-entries';
import { findTlsRoute } from './tls/client-route';
import { describeCertificate } from './tls/client-settings';
import { resolveTls } from './tls/resolve-tls';

export type { Administrator, CommonSettings, ServerGroupProps } from './server-group-props';

/**
 * The base class of every cluster. It derives the version, users, endpoints and listeners from the product's
 * declaration.
 */
export abstract class ServerGroup<Version extends SoftwareVersion = SoftwareVersion>
  extends HostGroup
  implements ISavable
{
  /** The hosts in the order of their numbers. */
  public abstract readonly nodes: readonly HostAlias[];
  /** The release series that the servers run. */
  public readonly version: Version;
  /** Name of the user with all permissions. */
  public readonly administratorName: string;
  /** The administrator's password, given or generated. */
  public readonly administratorPassword: ISecret;
  /** PEM certificate of the CA that clients need: the generated one, or `tls.authority`. */
  public readonly certificateAuthority: string | undefined;
  protected readonly commonSettings: CommonSettings<Version>;
  readonly #product: Product<Version>;
  readonly #platform: IPlatform;
  readonly #hasDefaultVersion: boolean;
  readonly #cpus: number | undefined;
  readonly #logins = new Map<string, Login>();
  /** The addresses that the program advertises explicitly, by the name of the client port. */
  readonly #named = new Map<string, string>();
  /** The port of the front end for each port that leads to one host. */
  readonly #frontPorts = new Map<number, number>();
  #userSeed: Secret | undefined;

  /**
   * @param options the names of all props that the subclass accepts, so that misspelt ones are rejected
   * @throws ValidationError for an invalid value in `ServerGroupProps`
   */
  protected constructor(
    scope: Construct,
    id: string,
    props: ServerGroupProps<Version>,
    product: Product<Version>,
    options?: OptionNames<HostGroupProps>,
  ) {
    super(scope, id, props, options);
    this.#product = product;
    this.#platform = props.platform;
    const { administrator, openFiles, readyTimeoutSeconds = product.readyTimeoutSeconds } = props;
    assertLimits(this, { openFiles, readyTimeoutSeconds });
    const { logFormat, cpus } = props;
    assertCpus(this, cpus);
    this.#cpus = cpus;
    if (logFormat !== undefined) assertOneOf(this, 'logFormat', logFormat, LOG_FORMATS);
    assertKind(this, 'version', versionKindOf(product), props.version);
    this.#hasDefaultVersion = props.version === undefined;
    this.version = props.version ?? product.defaultVersion;
    if (!this.version.isKnown) this.addWarnings([this.version.newerSeriesWarning]);
    const tls = resolveTls(this, props.tls, product, this.hostGroupName, this.advertisedAddresses);
    this.certificateAuthority = tls?.authority;
    assertOptions(
      this,
      administrator,
      product.administratorOptions ?? OPTIONS.Administrator,
      'administrator',
    );
    const name = administrator?.name ?? 'administrator';
    product.assertUserName?.(this, name);
    const password = this.secretOrGenerated(
      'administrator.password',
      'administrator-password',
      administrator?.password,
    );
    this.administratorName = name;
    this.administratorPassword = password;
    this.#logins.set(name, { name, password });
    addDeclarationSource(this, () => ({ users: [...this.#logins.keys()].slice(1) }));
    const { innerSecretId = 'inner-password' } = product;
    const innerPassword = this.secretOrGenerated('innerPassword', innerSecretId, props.innerPassword);
    const { version } = this;
    this.commonSettings = {
      version,
      administratorName: name,
      innerPassword,
      openFiles,
      readyTimeoutSeconds,
      tls,
      waitsForProgress: props.readyTimeoutSeconds === undefined,
      ...omitUndefined({ logFormat }),
    };
  }

  /** `address:port` of each host, for clients that reach the hosts' own addresses. */
  public get endpoints(): readonly string[] {
    return this.nodes.map(({ address }) => `${address}:${this.#portOf(this.#product.endpoint)}`);
  }

  /**
   * Returns the listeners that a `HaproxyPair` or a load balancer needs for this cluster's clients. Servers
   * that advertise an address to clients then advertise that front end.
   */
  public listeners(): readonly Listener[] {
    return this.clientPorts().flatMap((client): Listener[] => {
      const port = this.#portOf(client);
      const common = {
        reach: client.reach,
        isTlsPort: port === client.tlsPort,
        ...omitUndefined({ protocol: client.protocol }),
      };
      const listenAt = (own: number): Pick<Listener, 'port' | 'advertise'> => ({
        port: own,
        advertise: (address, front = own) => {
          // Servers with a common port advertise only an address, so behind another port they advertise their
          // own.
          if (front !== own && client.reach !== 'each') return;
          this.#frontPorts.set(own, front);
          const named = this.#named.get(client.name);
          if (named === undefined || front !== own) this.#advertise(client, named ?? address);
        },
      });
      if (client.reach !== 'each') return [{ ...common, ...listenAt(port), name: client.name, target: this }];
      return this.nodes.map((host, index) => ({
        ...common,
        name: `${client.name}-${index + 1}`,
        ...listenAt(port + index + 1),
        target: this.targetOf(host),
      }));
    });
  }

  /**
   * Enables backups on the hosts. Called by `Backup`.
   * @throws ValidationError if the product does not support backups, or for a second `Backup`
   */
  public keepBackups({ withKeepers, roleAccess, target }: BackupAttachment): void {
    const { kind, title, backup } = this.#product;
    if (backup === undefined)
      throw new ValidationError(this, `${title} does not support backups: remove it from the Backup`);
    const { trial, ...declared } = backup();
    const cluster = (): SavedCluster => ({
      ...{ ...declared, product: kind, series: this.version.line },
      trial: { ...trial, props: { ...trial.props, ...this.trialProps() } },
      ...omitUndefined({
        userSeed: this.#userSeed,
        sidecarPort: this.#platform.sidecarPortOf?.(this.hostGroupName),
      }),
    });
    const access = roleAccess && { ...roleAccess, cluster: this.hostGroupName };
    this.addKeepers((spec) => withKeepers(spec, cluster()), access, target);
  }

  /** Returns the props that a test cluster needs to restore this cluster's backup. They must be JSON. */
  protected trialProps(): object {
    return {};
  }

  /** Lists the ports of `listeners`. Override it where the settings decide them. */
  protected clientPorts(): readonly ClientPort[] {
    return this.#product.clients;
  }

  /** Describes client settings for `connect`. @default the endpoints, user and password as variables */
  protected clientAccess(): ClientAccess {
    const port = this.#portOf(this.#product.endpoint);
    return describeDefaultAccess(this.wayInTo(port), this.findTlsRoute(port, this.#product.endpoint.port));
  }

  /**
   * Finds where TLS clients reach the hosts, if these or their front end have TLS. Call it at synth.
   * @param plainPort the same protocol without TLS, in front of which a pair may terminate TLS
   */
  protected findTlsRoute(
    tlsPort: number,
    plainPort = tlsPort,
    { clientCertificates }: Partial<Pick<ServedTls, 'clientCertificates'>> = {},
  ): TlsRoute | undefined {
    const addresses = this.nodes.map(({ address }) => address);
    const { tls } = this.commonSettings;
    const certificate = tls && describeCertificate(tls, clientCertificates);
    return findTlsRoute(this, this.advertisedAddresses, { addresses, tlsPort, plainPort, certificate });
  }

  /** Finds where clients reach `port` of the hosts. Call it at synth. */
  protected wayInTo(port: number): ReturnType<typeof wayInTo> {
    return wayInTo(this, this.advertisedAddresses, this.nodes, port);
  }

  protected override findMonitoredWriteCheck(): OperatorSpec['takesWrites'] {
    const { takesWrites, monitorsWrites = true } = this.#product.commands?.(this.clientPorts()) ?? {};
    return monitorsWrites ? takesWrites : undefined;
  }

  protected override forPlatform(spec: GroupSpec): GroupSpec {
    const operator = (): OperatorSpec => {
      const access = this.clientAccess();
      const { texts, endpoints, separator = ',', hasUnknownFront = false, logins } = access;
      const { formatEndpoints, notes, outputsAt, tls, usesTls } = access;
      const commands = this.#product.commands?.(this.clientPorts());
      const page = access.page && {
        ...addPageUrl(this, this.advertisedAddresses, this.nodes, access.page),
        ...access.page,
      };
      return {
        ...(commands && { ...commands, drillSender: [`${SCRIPTS_DIRECTORY}/drill-sender`] }),
        ...{ texts, endpoints, separator, hasUnknownFront, users: usersOn(spec, logins ?? this.logins) },
        ...omitUndefined({ formatEndpoints, page, notes, outputsAt, tls, usesTls }),
      };
    };
    setSummaryEntry(this, () => summariseGroup(spec.name, operator(), this.administratorName));
    const hosts = spec.hosts.map((host) => ({
      ...host,
      services: host.services.map((service) => this.#withCommonOptions(service)),
    }));
    return { waitsForProgress: this.commonSettings.waitsForProgress === true, ...spec, hosts, operator };
  }

  /** Describes one host for a listener that leads to it alone, and that it advertises. */
  protected targetOf({ name, address }: HostAlias): Required<ListenerTarget> {
    return {
      nodes: [{ name, address }],
      ready: this.ready,
      connections: this.connections,
      comeAfter: (frontEnd) => {
        this.comeAfterWayIn(frontEnd);
      },
    };
  }

  /**
   * Advertises `address` to clients of the client port `name`, regardless of any front end.
   * @throws ValidationError for anything but an IP address or a DNS name
   */
  protected advertiseAs(name: string, address: string): void {
    assertAdvertisable(this, address);
    if (this.#named.size === 0) this.node.addValidation({ validate: () => this.#warnOfOtherPorts() });
    this.#named.set(name, address);
    for (const client of this.clientPorts()) if (client.name === name) this.#advertise(client, address);
  }

  /** The administrator and the users of `addLogin`, in the order of their declaration. */
  protected get logins(): readonly Login[] {
    return [...this.#logins.values()];
  }

  /**
   * Declares a user. Derives its password from one generated secret, unless `options` has one.
   * @param declare validates and records the product-specific parts of the user
   * @throws ValidationError for an invalid or repeated name, an unknown option, or a plain-text password
   */
  protected addLogin<Options extends { readonly password?: ISecret }>(
    name: string,
    options: Options,
    names: OptionNames<Options>,
    declare?: (login: Login) => void,
  ): Login {
    this.#product.assertUserName?.(this, name);
    assertOptions(this, options, names);
    if (this.#logins.has(name)) throw new ValidationError(this, `user "${name}" is declared twice: keep one`);
    const { password = (this.#userSeed ??= Secret.generate(this, 'user-passwords')).derive(name) } = options;
    assertSecret(this, `password of user ${name}`, password);
    const login = { name, password };
    declare?.(login);
    this.#logins.set(name, login);
    this.specChanged();
    return login;
  }

  /** Shows each string as a synth warning. */
  protected addWarnings(warnings: readonly (string | undefined)[]): void {
    for (const warning of warnings) if (warning !== undefined) Annotations.of(this).addWarning(warning);
  }

  /** Limits the product's own servers. Makes a deploy keep a default series of those that store data. */
  #withCommonOptions(service: ServiceSpec): ServiceSpec {
    if (service.software.kind !== this.version.kind) return service;
    const keepsSeries = this.#hasDefaultVersion && service.stores !== undefined;
    const versionClass = keepsSeries ? this.version.constructor.name : undefined;
    const software = { ...service.software, ...omitUndefined({ versionClass }) };
    return { ...service, software, ...omitUndefined({ cpus: this.#cpus }) };
  }

  #portOf({ port, tlsPort = port }: Product['endpoint']): number {
    return this.commonSettings.tls === undefined ? port : tlsPort;
  }

  #advertise(client: ClientPort, address: string): void {
    const { reach, advertised = reach === 'each' } = client;
    if (!advertised) return;
    for (const [index, { name }] of this.nodes.entries()) {
      const port = this.#advertisedPort(client, index);
      this.advertisedAddresses.advertise(name, port, { address, port: this.#frontPorts.get(port) ?? port });
    }
  }

  #advertisedPort(client: ClientPort, hostIndex: number): number {
    return this.#portOf(client) + (client.reach === 'each' ? hostIndex + 1 : 0);
  }

  /** Only a warning, because the user's own load balancer may forward one port number to the other. */
  #warnOfOtherPorts(): string[] {
    const addresses = this.advertisedAddresses;
    const warnings = this.clientPorts()
      .filter(({ name }) => this.#named.has(name))
      .flatMap((client) =>
        this.nodes.flatMap((host, index) => {
          const port = this.#advertisedPort(client, index);
          const published = addresses.publishedAt({ address: host.address, port })?.port;
          if (published === undefined) return [];
          const told = addresses.of(host, port).port;
          return told === published
            ? []
            : `clients are sent to port ${told} of the advertised address, but the published port is ` +
                `${published}: publish port ${told} instead, or forward it to ${published} yourself`;
        }),
      );
    this.addWarnings([...new Set(warnings)]);
    return [];
  }
}

/** Describes the versions of `product` for the check of an option. */
export function versionKindOf({ kind, defaultVersion }: Product): OptionKind {
  const { name } = defaultVersion.constructor;
  return {
    what: `a ${name}, e.g. ${name}.V${defaultVersion.line.replace('.', '_')}`,
    matches: (value) => has(value, 'isKnown') && (value as SoftwareVersion).kind === kind,
    required: false,
  };
}
