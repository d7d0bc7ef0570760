import { Construct } from 'constructs';
import { GroupSpec, HostAlias } from '../../../lib/core/model/hosts/host';
import { FileSpec, HealthCheck, SCRIPTS_DIRECTORY, ServiceSpec } from '../../../lib/core/model/hosts/service';
import { tcpPort } from '../../../lib/core/model/network/ports';
import { Product } from '../../../lib/core/model/product/product';
import { SoftwareVersion } from '../../../lib/core/model/product/software-version';
import { ISecret, secretPlaceholder } from '../../../lib/core/model/secrets/secret';
import { ServerGroup, ServerGroupProps } from '../../../lib/core/server-group';

/** The images of the two services, which the tests build themselves. */
export const TWO_IMAGES = {
  page: 'cdktf-brokers-test/network-tools:trixie',
  store: 'cdktf-brokers-test/redis:trixie',
} as const;

export const PAGE_PORT = 8000;
export const STORE_PORT = 6379;
/** A name in `/etc/hosts` of the host, and its address. */
export const NEIGHBOUR = { name: 'neighbour', address: '192.0.2.7' } as const;

const WAIT = `wait=0
while [ $# -gt 0 ]; do
  case $1 in --wait) wait=$2; shift ;; --without) shift ;; esac
  shift
done
`;

class TwoVersion extends SoftwareVersion {
  public static readonly V1_0 = new TwoVersion({ kind: 'two', oldest: '1.0', newest: '1.0' }, '1.0');
}

const TWO: Product = {
  kind: 'two',
  title: 'Two services',
  defaultVersion: TwoVersion.V1_0,
  readyTimeoutSeconds: 60,
  endpoint: { port: PAGE_PORT },
  clients: [{ name: 'page', port: PAGE_PORT, reach: 'any' }],
};

/** Settings of `TwoServices`. */
export interface TwoServicesProps extends ServerGroupProps {
  /** @default 1 */
  readonly hosts?: number;
  /** The text that the page sends before its password. @default 'hello' */
  readonly greeting?: string;
  /**
   * Puts the store first, with this `isMain`, and includes the page only if `withPage` is set.
   * @default both services, and neither is the main one
   */
  readonly store?: { readonly isMain?: boolean; readonly withPage: boolean };
}

/**
 * A test product. Its hosts have two unrelated services that use the same names for their private resources:
 * each has a secret `password` and a volume `data`. `page` sends its text to every client, and `store` is a
 * Redis server. Each records its starts in the file `starts` on its volume.
 */
export class TwoServices extends ServerGroup {
  public readonly nodes: readonly HostAlias[];
  private readonly services: readonly ServiceSpec[];

  public constructor(scope: Construct, id: string, props: TwoServicesProps) {
    super(scope, id, props, TWO);
    const { hosts: count = 1, greeting = 'hello' } = props;
    this.nodes = this.reserveHosts({ count, kinds: ['page', 'store'] });
    const both = [
      page(greeting, this.administratorPassword),
      store(this.commonSettings.innerPassword),
    ] as const;
    const { withPage, ...layout } = props.store ?? { withPage: true };
    this.services =
      props.store === undefined ? both : [{ ...both[1], ...layout }, ...(withPage ? [both[0]] : [])];
    this.place();
  }

  protected groupSpec(): GroupSpec {
    const { nodes: hosts, services } = this;
    return {
      name: this.hostGroupName,
      readyTimeoutSeconds: this.commonSettings.readyTimeoutSeconds,
      hosts: hosts.map((host) => ({ ...host, aliases: [...hosts, NEIGHBOUR], services })),
    };
  }
}

function page(greeting: string, password: ISecret): ServiceSpec {
  return service('page', password, {
    serves: `exec perl -MIO::Socket::INET -e '
  $SIG{TERM} = sub { exit };
  my $socket = IO::Socket::INET->new(LocalPort => ${PAGE_PORT}, Listen => 9, ReuseAddr => 1) or die $@;
  while (my $client = $socket->accept) {
    open my $text, "<", "/etc/page/text" or die $!;
    print {$client} <$text>;
    close $client;
  }'
`,
    answers: `exec 3<>/dev/tcp/127.0.0.1/${PAGE_PORT} && read -r -t 2 _ <&3`,
    file: {
      path: '/etc/page/text',
      text: `${greeting} ${secretPlaceholder('password', 'raw')}\n`,
      mode: '0400',
      owner: 'root',
      onChange: 'none',
    },
    ports: [tcpPort('page', PAGE_PORT, 'clients')],
  });
}

function store(password: ISecret): ServiceSpec {
  return service('store', password, {
    serves: 'exec redis-server /etc/store/redis.conf\n',
    answers:
      'REDISCLI_AUTH=$(cat /etc/brokers/secrets/password) timeout 2 redis-cli -h 127.0.0.1 ping | grep -q PONG',
    file: {
      path: '/etc/store/redis.conf',
      text: [
        'bind 0.0.0.0',
        `port ${STORE_PORT}`,
        `requirepass ${secretPlaceholder('password', 'raw')}`,
        'dir /var/lib/store',
        'appendonly yes',
        'appendfsync always',
        'save ""',
        'maxclients 100',
        '',
      ].join('\n'),
      mode: '0400',
      owner: 'root',
      onChange: 'restart',
    },
    ports: [tcpPort('store', STORE_PORT, 'group')],
  });
}

/** How the two services differ. */
interface Difference extends Pick<ServiceSpec, 'ports'> {
  /** Shell code that starts the server with `exec`. */
  readonly serves: string;
  /** A bash command that succeeds when the server answers. */
  readonly answers: string;
  readonly file: FileSpec;
}

function service(name: 'page' | 'store', password: ISecret, difference: Difference): ServiceSpec {
  const { serves, answers, file, ports } = difference;
  const healthCheck: HealthCheck = {
    command: [`${SCRIPTS_DIRECTORY}/${name}-ready`],
    intervalSeconds: 5,
    timeoutSeconds: 3,
    retries: 3,
    startPeriodSeconds: 30,
  };
  const entryPoint = `#!/bin/sh
set -eu
/opt/brokers/bin/install-files >/dev/null
rm -f /run/brokers/unapplied
touch /run/brokers/started
echo started >>/var/lib/${name}/starts
${serves}`;
  const ready = `#!/bin/bash
set -eu
${WAIT}until (${answers}) 2>/dev/null; do
  [ "$SECONDS" -lt "$wait" ] || { echo "${name} does not answer" >&2; exit 1; }
  sleep 0.2
done
`;
  return {
    name,
    software: { kind: name, label: name, look: 'broker', version: '1', versionIsChecked: false },
    command: [`${SCRIPTS_DIRECTORY}/${name}-entrypoint`],
    environment: { SERVICE: name },
    capabilities: [],
    volumes: [{ name: 'data', mountPath: `/var/lib/${name}` }],
    healthCheck,
    stopTimeoutSeconds: 10,
    files: [file],
    scripts: [
      { name: `${name}-entrypoint`, text: entryPoint },
      { name: `${name}-ready`, text: ready },
    ],
    secrets: [{ name: 'password', secret: password }],
    ports,
    operations: { ready: [`${SCRIPTS_DIRECTORY}/${name}-ready`] },
  };
}
