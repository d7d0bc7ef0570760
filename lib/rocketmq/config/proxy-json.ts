import { ErrorSubject } from '../../core/model/errors';
import { secretPlaceholder } from '../../core/model/secret';
import { INNER_PASSWORD, INNER_USER, metricsProperties } from './broker-conf';
import { assertExtraProperties, Properties } from './properties';

/** Settings of a proxy, which clients of gRPC and of the remoting protocol connect to. */
export interface RocketMqProxyConfig {
  readonly cluster: string;
  /** Address of its host. */
  readonly address: string;
  /** Address or name that clients of the remoting protocol come back to. @default that of the host */
  readonly remotingAddress?: string;
  /** `address:port` of each. */
  readonly nameServers: readonly string[];
  readonly grpcPort: number;
  readonly remotingPort: number;
  /** Port for Prometheus. @default none */
  readonly metricsPort?: number;
  /** Each `name=value`. @default none */
  readonly extraLines?: readonly string[];
}

const WAYS: Readonly<Record<string, string>> = {
  remotingAccessAddr: 'use sendRemotingClientsTo',
  tlsKeyPath: 'use tls',
  tlsCertPath: 'use tls',
};

/**
 * Renders a proxy's configuration. Equal input gives equal bytes.
 * @throws ValidationError for an extra line that is no property, or one that contradicts ours
 */
export function renderProxyJson(subject: ErrorSubject, config: RocketMqProxyConfig): string {
  const { cluster, address, remotingAddress = address, nameServers, grpcPort, remotingPort } = config;
  const provider = (kind: string): string => `org.apache.rocketmq.proxy.auth.Proxy${kind}MetadataProvider`;
  // This is JSON inside JSON. The password's form needs no escaping.
  const credentials = { accessKey: INNER_USER, secretKey: secretPlaceholder(INNER_PASSWORD, 'raw') };
  const settings: Properties = {
    rocketMQClusterName: cluster,
    proxyMode: 'CLUSTER',
    namesrvAddr: nameServers.join(';'),
    // Otherwise the proxy picks any of the host's addresses.
    localServeAddr: address,
    remotingAccessAddr: remotingAddress,
    grpcServerPort: grpcPort,
    remotingListenPort: remotingPort,
    // Clients return to the port that they first used, which may be a load balancer's own port.
    useEndpointPortFromRequest: true,
    // How long a proxy may send to a broker that is no master any more, 20 s by default.
    topicRouteServiceCacheRefreshSeconds: 2,
    // How long a proxy keeps using old passwords and rights, 20 s by default.
    userCacheRefreshSeconds: 2,
    aclCacheRefreshSeconds: 2,
    // How long a consumer that died at another proxy keeps its queues, 2 minutes by default.
    // Clients send a heartbeat every 30 s.
    channelExpiredTimeout: 70_000,
    ...metricsProperties(address, config.metricsPort),
    tlsTestModeEnable: false,
    tlsKeyPath: '/run/rocketmq/tls.key',
    tlsCertPath: '/run/rocketmq/tls.crt',
    // Otherwise the brokers recognise no client of a proxy, and refuse them all.
    enableAclRpcHookForClusterMode: true,
    authenticationEnabled: true,
    authenticationMetadataProvider: provider('Authentication'),
    authorizationEnabled: true,
    authorizationMetadataProvider: provider('Authorization'),
    innerClientAuthenticationCredentials: JSON.stringify(credentials),
  };
  const { extraLines = [] } = config;
  assertExtraProperties(subject, settings, extraLines, WAYS);
  return `${JSON.stringify({ ...settings, ...Object.fromEntries(extraLines.map(entryOf)) }, null, 2)}\n`;
}

/** Name and value of a line `name=value`; numbers and truth values as such. */
function entryOf(line: string): readonly [string, unknown] {
  const [name = '', ...parts] = line.split('=');
  const value = parts.join('=');
  return [name, /^(-?\d{1,15}|true|false)$/.test(value) ? JSON.parse(value) : value];
}
