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
 * Configuration of a proxy. Pure: equal input gives equal bytes.
 * @throws ValidationError for an extra line that is no property, or one that contradicts ours
 */
export function renderProxyJson(subject: ErrorSubject, config: RocketMqProxyConfig): string {
  const { cluster, address, remotingAddress = address, nameServers, grpcPort, remotingPort } = config;
  const provider = (kind: string): string => `org.apache.rocketmq.proxy.auth.Proxy${kind}MetadataProvider`;
  // A text in a text: the password is one that needs no escaping.
  const credentials = { accessKey: INNER_USER, secretKey: secretPlaceholder(INNER_PASSWORD, 'raw') };
  const settings: Properties = {
    rocketMQClusterName: cluster,
    proxyMode: 'CLUSTER',
    namesrvAddr: nameServers.join(';'),
    // Else it takes one of the addresses that it finds.
    localServeAddr: address,
    remotingAccessAddr: remotingAddress,
    grpcServerPort: grpcPort,
    remotingListenPort: remotingPort,
    // Clients come back to the port that they asked at, which may be another one of what stands in front.
    useEndpointPortFromRequest: true,
    // How long a proxy may send to a broker that is no master any more, 20 s by default.
    topicRouteServiceCacheRefreshSeconds: 2,
    // How long it refuses a changed password or a new right, and lets former ones in, 20 s by default.
    userCacheRefreshSeconds: 2,
    aclCacheRefreshSeconds: 2,
    // A consumer that died at another proxy keeps its queues for so long, 2 minutes by default. Clients tell every 30 s that they live.
    channelExpiredTimeout: 70_000,
    ...metricsProperties(address, config.metricsPort),
    tlsTestModeEnable: false,
    tlsKeyPath: '/run/rocketmq/tls.key',
    tlsCertPath: '/run/rocketmq/tls.crt',
    // Without it the brokers know no client of a proxy, and let none in.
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
