import { TerraformOutput, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { EcsPlatform } from '../alicloud/ecs-platform';
import { LoadBalancer, LoadBalancerProps } from '../alicloud/load-balancer';
import { LoadBalancerListener } from '../alicloud/load-balancer-listener';
import { Network } from '../alicloud/network';
import { NetworkLoadBalancer, NetworkLoadBalancerProps } from '../alicloud/network-load-balancer';
import { PrivateDns } from '../alicloud/private-dns';
import { Connections } from '../core/connections/connections';
import { Peer } from '../core/connections/peer';
import { Port } from '../core/connections/port';
import { Listener } from '../core/listener';
import { ValidationError } from '../core/model/errors';
import { LogFormat } from '../core/model/log-format';
import { Login } from '../core/model/login';
import { defined } from '../core/model/options';
import { ISecret } from '../core/model/secret';
import { describeReference } from '../core/model/secret-reference';
import { Secret } from '../core/secret';
import { ServerGroupProps } from '../core/server-group';
import { HaproxyListener } from '../proxy/haproxy-listener';
import { HaproxyPair } from '../proxy/haproxy-pair';
import { IOutputs } from './logins';
import { fetchedSecret } from './secrets';
import { hostsOf, kindOf } from './settings';
import { EnvironmentSettings } from './settings-schema';
import { SiteMachines } from './site-machines';

type BalancerProps = LoadBalancerProps<LoadBalancerListener | Listener> &
  NetworkLoadBalancerProps<LoadBalancerListener | Listener>;

type FrontEnd = { readonly address: string } | { readonly name: string };

/** Tells one cluster with its front end from the others. */
export interface EcsSiteProps {
  /** Prefix of the names of the front end and of the secrets. */
  readonly name: string;
  /** Name of the brokers, whose hosts have a number after it. */
  readonly brokersName: string;
  /** Comes before the names of its outputs, e.g. `near_`. @default none */
  readonly idPrefix?: string;
  /** Name of the front end in private DNS. @default the product's */
  readonly alias?: string;
}

/** Holds the props that RocketMQ, Kafka, ZooKeeper and Valkey share. */
export interface ProductProps {
  readonly platform: EcsPlatform;
  readonly name: string;
  readonly hosts?: number;
  readonly openFiles: number;
  readonly readyTimeoutSeconds?: number;
  readonly logFormat?: LogFormat;
  readonly administrator: { readonly password?: Secret };
  readonly innerPassword?: Secret;
}

/** Tells where one of several `clusters` goes, and holds the props that all products share. */
export interface ClusterPlace {
  readonly scope: Construct;
  readonly id: string;
  readonly site: EcsSite;
  readonly props: Omit<ProductProps, 'openFiles'> &
    Pick<ServerGroupProps, 'openFiles' | 'tls'> & {
      readonly settings?: Readonly<Record<string, string | number | boolean>>;
    };
}

/** Ports of a site's brokers, as each kind of front end opens them. */
export interface SiteListeners {
  /** Name of the front end in private DNS, where there is a zone for it. */
  readonly alias: string;
  /** Hosts of the brokers, which get names as well. */
  readonly nodes: readonly { readonly name: string; readonly address: string }[];
  /** Made for that kind of front end alone: the other one may not suit the brokers. @default no listeners */
  readonly balancer?: () => readonly (LoadBalancerListener | Listener)[];
  readonly proxy: () => readonly (HaproxyListener | Listener)[];
  /** Ports of proxies that applications may use, and those for operators alone. */
  readonly ports: { readonly clients: readonly Port[]; readonly operators: readonly Port[] };
}

/** The place of one cluster in a network: its secrets, its outputs, and what its clients connect to. */
export class EcsSite implements IOutputs {
  public readonly network: Network;
  public readonly platform: EcsPlatform;
  public readonly brokersName: string;

  public constructor(
    private readonly scope: Construct,
    private readonly machines: SiteMachines,
    public readonly settings: EnvironmentSettings,
    private readonly props: EcsSiteProps,
  ) {
    this.network = machines.network;
    this.platform = machines.platform;
    this.brokersName = props.brokersName;
  }

  /** Creates a network and machines for the one cluster that `settings` describe. */
  public static alone(scope: Construct, settings: EnvironmentSettings, name: string, idPrefix = ''): EcsSite {
    const kind = kindOf(settings.architecture);
    const machines = new SiteMachines(scope, settings, { name, idPrefix, brokers: { [kind]: settings } });
    return new EcsSite(scope, machines, settings, { name, brokersName: `${name}-${kind}`, idPrefix });
  }

  /** Returns the place of what serves all clusters of the network `name`. */
  public static beside(
    scope: Construct,
    machines: SiteMachines,
    settings: EnvironmentSettings,
    { name, idPrefix = '' }: Pick<EcsSiteProps, 'name' | 'idPrefix'>,
    what: 'monitoring' | 'backup',
  ): EcsSite {
    const own = `${name}-${what}`;
    return new EcsSite(scope, machines, settings, {
      name: own,
      brokersName: own,
      idPrefix: `${idPrefix}${what}_`,
    });
  }

  /** Returns such a place beside the one cluster of `alone`. */
  public beside(what: 'monitoring' | 'backup'): EcsSite {
    return EcsSite.beside(this.scope, this.machines, this.settings, this.props, what);
  }

  /** Reads from the settings what the products beside RabbitMQ have in common. */
  public productProps(): ProductProps {
    const { platform, brokersName: name, settings } = this;
    return {
      platform,
      name,
      openFiles: settings.openFiles,
      administrator: this.secret('password', 'administrator-password'),
      ...this.secret('innerPassword', 'inner-password'),
      ...defined({
        hosts: hostsOf(settings),
        readyTimeoutSeconds: settings.readyTimeoutSeconds,
        logFormat: settings.logFormat,
      }),
    };
  }

  /** Generates the password of the user for applications, unless the nodes fetch it. */
  public createAppPassword(): Secret {
    return this.secret('password', 'app-password').password ?? Secret.generate(this.scope, 'app-password');
  }

  /**
   * Declares a user of one of several clusters, and outputs its password.
   * @param add gets the password if the nodes fetch it
   */
  public addUser<User extends Login>(
    name: string,
    add: (login: { readonly password?: Secret }) => User,
  ): User {
    const user = add(this.secret('password', `user-${name}-password`));
    this.outputSecret(`user_${name}_password`, user.password);
    return user;
  }

  /** Creates the front end of the settings. Returns the address or the name that clients connect to. */
  public createFrontEnd(listeners: SiteListeners): string {
    return this.createNames(listeners, this.createBalancer(listeners));
  }

  /** Lets the networks of the applications reach these ports of the hosts themselves. */
  public allowClients(connections: Connections, ports: readonly number[]): void {
    for (const cidr of this.settings.clients) {
      for (const port of ports) connections.allowFrom(Peer.ipv4(cidr), Port.tcp(port), 'clients');
    }
  }

  /** Names the hosts in private DNS, where there is a zone for it. `createFrontEnd` does so itself. */
  public nameHosts(nodes: SiteListeners['nodes']): PrivateDns | undefined {
    const dns = this.machines.names();
    dns?.addHosts(nodes);
    return dns;
  }

  /** The prop that says where a secret comes from; none for a generated one. */
  public secret<Name extends string>(prop: Name, secret: string): Partial<Record<Name, Secret>> {
    const found = fetchedSecret(this.settings, `${this.props.name}-${secret}`);
    return found === undefined ? {} : ({ [prop]: found } as Record<Name, Secret>);
  }

  /** Returns a secret that somebody else issues. It is a Terraform variable, unless the nodes fetch it. */
  public givenSecret(secret: string, description: string): Secret {
    const variable = `${this.props.idPrefix ?? ''}${secret.replaceAll('-', '_')}`;
    return (
      this.secret('found', secret).found ??
      Secret.fromVariable(TerraformStack.of(this.scope), variable, description)
    );
  }

  /** Outputs the value of a secret, or its name if the nodes fetch it. */
  public outputSecret(name: string, secret: ISecret): void {
    const { reference } = secret;
    if (reference === undefined) this.output(name, secret.value, true);
    else this.output(`${name}_is_in`, describeReference(reference));
  }

  public output(name: string, value: unknown, sensitive = false): void {
    new TerraformOutput(TerraformStack.of(this.scope), `${this.props.idPrefix ?? ''}${name}`, {
      value,
      sensitive,
      staticId: true,
    });
  }

  /** Creates the front end, and returns its address or its name in the cloud. */
  private createBalancer(listeners: SiteListeners): FrontEnd {
    switch (this.settings.frontEnd) {
      case 'slb': {
        const [address = ''] = Object.values(this.balancerAddresses());
        const props = { ...this.balancerProps(listeners), address };
        return { address: new LoadBalancer(this.scope, 'load-balancer', props).address };
      }
      case 'nlb': {
        const props = { ...this.balancerProps(listeners), addresses: this.balancerAddresses() };
        return { name: new NetworkLoadBalancer(this.scope, 'load-balancer', props).dnsName };
      }
      case 'haproxy-keepalived':
        return { address: this.createPair(listeners).floatingAddress };
      case 'none':
        throw new ValidationError(this.props.name, 'these brokers need a frontEnd, got none: name another');
    }
  }

  private balancerAddresses(): Readonly<Record<string, string>> {
    return this.platform.reserveBalancerAddresses(this.brokersName);
  }

  /** Host for clients, by a private name where there is a zone for it. */
  private createNames(listeners: SiteListeners, frontEnd: FrontEnd): string {
    const { alias = listeners.alias } = this.props;
    const dns = this.nameHosts(listeners.nodes);
    if (dns === undefined) return 'name' in frontEnd ? frontEnd.name : frontEnd.address;
    return 'name' in frontEnd ? dns.addAlias(alias, frontEnd.name) : dns.addRecord(alias, frontEnd.address);
  }

  private balancerProps({ balancer }: SiteListeners): BalancerProps {
    const { settings } = this;
    return {
      network: this.network,
      servers: this.platform,
      name: this.props.name,
      allowFrom: settings.clients.map((cidr) => Peer.ipv4(cidr)),
      listeners: balancer?.() ?? [],
      deletionProtection: settings.deletionProtection,
      tags: settings.tags,
    };
  }

  private createPair({ proxy, ports }: SiteListeners): HaproxyPair {
    const { settings, platform } = this;
    const pair = new HaproxyPair(this.scope, 'proxy', {
      platform,
      name: `${this.props.name}-proxy`,
      listeners: proxy(),
      statistics: this.secret('password', 'statistics-password'),
      ...defined({ logFormat: settings.logFormat }),
    });
    for (const cidr of settings.clients) {
      for (const port of ports.clients) pair.connections.allowFrom(Peer.ipv4(cidr), port, 'clients');
    }
    for (const cidr of settings.operators) {
      for (const port of [...ports.operators, Port.tcp(pair.statisticsPort)]) {
        pair.connections.allowFrom(Peer.ipv4(cidr), port, 'operators');
      }
    }
    this.output('statistics_url', pair.statisticsUrl);
    this.outputSecret('statistics_password', pair.statisticsPassword);
    return pair;
  }
}
