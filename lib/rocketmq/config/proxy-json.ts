import { GivenProperty } from '../../core/config/given-properties';
import { additionsTo, Properties, Alternatives } from '../../core/config/properties';
import { ErrorSubject } from '../../core/model/errors';
import { Problems } from '../../core/model/options/problem-collector';
import { secretPlaceholder } from '../../core/model/secrets/secret';
import {
  AUTHENTICATION_FIXES,
  INNER_PASSWORD,
  INNER_USER,
  METRICS_FIXES,
  metricsProperties,
} from './broker-conf';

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
  /** Whether clients must authenticate, and have only the permissions of their rules. @default true */
  readonly authentication?: boolean;
  /** @default false */
  readonly clientsMakeTopics?: boolean;
  /** @default none */
  readonly given?: readonly GivenProperty[];
}

const FIXES: Alternatives = {
  ...AUTHENTICATION_FIXES,
  ...METRICS_FIXES,
  enableTopicMessageTypeCheck: "use topics: 'declared' (topicCreation in YAML)",
  remotingAccessAddr: 'use sendRemotingClientsTo (needs TypeScript)',
  remotingListenPort: 'use remotingPort',
  tlsKeyPath: 'delete this line, the option tls sets it',
  tlsCertPath: 'delete this line, the option tls sets it',
};

const CACHE_LIMITS = {
  // A proxy serves the first request after a pause from its cache, for five minutes by default.
  userCacheExpiredSeconds: 10,
  aclCacheExpiredSeconds: 10,
  // A proxy remembers that no broker had a topic or a group, and rejects it for 20 s after they are back.
  topicConfigCacheRefreshSeconds: 2,
  subscriptionGroupConfigCacheRefreshSeconds: 2,
};

/**
 * Renders a proxy's configuration. Equal input gives equal bytes.
 * @throws ValidationError for a given property that contradicts ours
 */
export function renderProxyJson(within: ErrorSubject | Problems, config: RocketMqProxyConfig): string {
  const { cluster, address, remotingAddress = address, nameServers, grpcPort, remotingPort } = config;
  const { authentication = true, clientsMakeTopics = false, given = [] } = config;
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
    // How long a proxy keeps using old passwords and permissions, 20 s by default.
    userCacheRefreshSeconds: 2,
    aclCacheRefreshSeconds: 2,
    // How long a consumer that died at another proxy keeps its queues, 2 minutes by default.
    // Clients send a heartbeat every 30 s.
    channelExpiredTimeout: 70_000,
    ...metricsProperties(address, config.metricsPort),
    // A topic that does not exist yet has no type, so the check would reject its first message.
    ...(clientsMakeTopics ? { enableTopicMessageTypeCheck: false } : {}),
    tlsTestModeEnable: false,
    tlsKeyPath: '/run/rocketmq/tls.key',
    tlsCertPath: '/run/rocketmq/tls.crt',
    // Otherwise the brokers recognise no client of a proxy, and reject them all.
    enableAclRpcHookForClusterMode: true,
    authenticationEnabled: authentication,
    authenticationMetadataProvider: provider('Authentication'),
    authorizationEnabled: authentication,
    authorizationMetadataProvider: provider('Authorization'),
    innerClientAuthenticationCredentials: JSON.stringify(credentials),
  };
  const added = Object.fromEntries(additionsTo(within, settings, given, FIXES).map(entryOf));
  return `${JSON.stringify({ ...settings, ...CACHE_LIMITS, ...added }, null, 2)}\n`;
}

/** Returns the name and value of a property, with numbers and booleans parsed. */
function entryOf({ name, value }: GivenProperty): readonly [string, unknown] {
  return [name, /^(-?(0|[1-9]\d{0,14})|true|false)$/.test(value) ? JSON.parse(value) : value];
}
