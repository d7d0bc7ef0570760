import { Annotations } from 'cdktf';
import { Construct } from 'constructs';
import { Port } from '../core/connections/port';
import { HostGroup } from '../core/host-group';
import { assertCertificateNames, knownCertificateOf } from '../core/model/certificate';
import { ValidationError } from '../core/model/errors';
import { GroupSpec, HostAlias } from '../core/model/host';
import { assertOptions } from '../core/model/options';
import { NodePorts } from '../core/model/ports';
import { problemsIn } from '../core/model/problems';
import { Refusals } from '../core/model/refusals';
import { assertSecret, ISecret } from '../core/model/secret';
import { SCRIPTS_DIRECTORY } from '../core/model/service';
import { Secret } from '../core/secret';
import { IListenerTarget } from '../proxy/listener-target';
import { renderEnsembleJson } from './config/ensemble-json';
import { renderZooCfg } from './config/zoo-cfg';
import { ZooKeeperEnsembleProps } from './ensemble-props';
import { OPTIONS } from './options.generated';
import { ZOOKEEPER_PORTS } from './ports';
import { CHECK, memberService, ZOOKEEPER_KIND } from './service';
import { settingsOf, warningsOf, ZOOKEEPER_ENSEMBLE_PROPS, ZooKeeperSettings } from './settings';
import { assertUserName, ZooKeeperUser, ZooKeeperUserOptions } from './user';
import { ZooKeeperVersion } from './version';

/**
 * A ZooKeeper ensemble of three or five members, and its users. Host N has the server id N.
 * Clients log in with SASL DIGEST-MD5.
 *
 * @example
 * const ensemble = new ZooKeeperEnsemble(stack, 'zookeeper', { platform });
 * const hbase = ensemble.addUser('hbase');
 */
export class ZooKeeperEnsemble extends HostGroup implements IListenerTarget {
  /** The release series that the ensemble runs. */
  public readonly version: ZooKeeperVersion;
  /** The hosts in the order of their server ids. */
  public readonly nodes: readonly HostAlias[];
  /** Name of the user whom no ACL restricts. */
  public readonly administratorName: string;
  /** The administrator's password, given or generated. */
  public readonly administratorPassword: ISecret;
  /** Port for clients, with or without TLS. */
  public readonly clientPort: number = ZOOKEEPER_PORTS.clients;
  /** Ports that belong to one member, which no listener may balance. */
  public readonly nodePorts: readonly NodePorts[] = [
    { from: ZOOKEEPER_PORTS.quorum, to: ZOOKEEPER_PORTS.quorum, use: 'replication' },
    { from: ZOOKEEPER_PORTS.election, to: ZOOKEEPER_PORTS.founding, use: 'elections' },
  ];
  readonly #settings: ZooKeeperSettings;
  readonly #zooCfg: string;
  readonly #innerPassword: ISecret;
  readonly #users = new Map<string, ZooKeeperUser>();
  #userSeed: Secret | undefined;

  /** @throws ValidationError for bad input; each rule is named in the error */
  public constructor(scope: Construct, id: string, props: ZooKeeperEnsembleProps) {
    super(scope, id, props, new.target === ZooKeeperEnsemble ? ZOOKEEPER_ENSEMBLE_PROPS : undefined);
    const { settings, zooCfg } = Refusals.gather(this, (refusals) => {
      const read = settingsOf(refusals, props);
      return { settings: read, zooCfg: renderZooCfg(refusals, read) };
    });
    this.#settings = settings;
    this.#zooCfg = zooCfg;
    this.version = settings.version;
    const name = settings.administratorName;
    const given = props.administrator?.password;
    const password = this.secretOrGenerated('administrator.password', 'administrator-password', given);
    this.administratorName = name;
    this.administratorPassword = password;
    this.#users.set(name, { name, password });
    this.#innerPassword = this.secretOrGenerated('innerPassword', 'inner-password', props.innerPassword);
    this.nodes = this.reserveHosts({ count: settings.hosts, kinds: [ZOOKEEPER_KIND] });
    this.place();
    this.connections.allowInternally(Port.tcp(this.clientPort), 'members ask each other who serves');
    for (const warning of [...warningsOf(settings), ...this.#unnamedHosts()])
      Annotations.of(this).addWarning(warning);
  }

  /** The members as clients take them: `address:port`, with commas. */
  public get connectString(): string {
    return this.nodes.map(({ address }) => `${address}:${this.clientPort}`).join(',');
  }

  /**
   * Declares a user. The ACLs of the znodes say what it may do. Removing the call removes the login.
   * Each change of the users restarts the members one by one.
   * @throws ValidationError for a bad name, a plain password, or a repeated name
   */
  public addUser(name: string, options: ZooKeeperUserOptions = {}): ZooKeeperUser {
    assertUserName(this, name);
    assertOptions(this, options, OPTIONS.ZooKeeperUserOptions);
    if (this.#users.has(name))
      throw new ValidationError(this, `user "${name}" is declared twice: choose another name`);
    const { password = (this.#userSeed ??= Secret.generate(this, 'user-passwords')).derive(name) } = options;
    assertSecret(this, `password of user ${name}`, password);
    this.#users.set(name, { name, password });
    this.specChanged();
    return { name, password };
  }

  /** Describes the hosts and their servers. */
  protected groupSpec(): GroupSpec {
    const command = `${SCRIPTS_DIRECTORY}/zookeeper-node`;
    const servers = {
      settings: this.#settings,
      innerPassword: this.#innerPassword,
      users: [...this.#users.values()],
      zooCfg: this.#zooCfg,
      ensembleJson: renderEnsembleJson(this.nodes, this.#settings.properties),
    };
    return {
      name: this.hostGroupName,
      hosts: this.nodes.map((host, index) => ({
        ...host,
        aliases: [],
        services: [memberService(servers, index + 1)],
      })),
      readyTimeoutSeconds: this.#settings.readyTimeoutSeconds,
      checkCommand: [CHECK, 'omissions'],
      joinedCommand: [command, 'joined'],
      leaveCommand: [command, 'leave'],
    };
  }

  /** Tells of addresses that the certificate lacks. That is no error, since clients may use other names. */
  #unnamedHosts(): readonly string[] {
    const { tls } = this.#settings;
    if (tls === undefined) return [];
    const addresses = this.nodes.map(({ address }) => address);
    return problemsIn(() => {
      const way = 'clients that use connectString will refuse it';
      assertCertificateNames(this, 'tls.certificate', knownCertificateOf(tls.certificate), addresses, way);
    });
  }
}
