import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { isUnresolved } from '../../core/model/options/unresolved';
import { PolicyDefinition } from '../config/definitions';
import { Policies, PolicySubject } from '../declarations/policy-index';
import { declaredExchange, listPolicySubjects } from '../declarations/policy-match';
import { Upstream, UpstreamSet, upstreamsOf } from './federation';
import { ILinkedCluster } from './link-endpoint';
import { assertComesOnce, Source } from './link-graph';

/** Exchanges and queues that one cluster fetches, and from where. */
export interface Federation {
  readonly cluster: ILinkedCluster;
  readonly upstreams: readonly Upstream[];
  readonly sets: readonly UpstreamSet[];
  readonly policies: Policies;
}

/** Lists the exchanges in other clusters of this app from which an exchange fetches. */
export function federatedSources(
  { cluster, upstreams, sets, policies }: Federation,
  vhost: string,
  name: string,
): readonly Source[] {
  const [policy] = policies.listMatchingPolicies(declaredExchange({ vhost, name }));
  if (policy === undefined) return [];
  return upstreamsOf(policy, upstreams, sets).flatMap(({ subject, endpoint, settings, names }) => {
    const { graph } = endpoint.brokers(cluster);
    if (graph === undefined) return [];
    const there = names.exchange ?? name;
    return [
      { subject, graph, vhost: endpoint.vhost, exchange: there, maxHops: Number(settings['max-hops']) },
    ];
  });
}

/**
 * Checks the federated exchanges and queues against their upstreams.
 * @param subjectOf names a policy in an error
 * @throws ValidationError for a stream, or an exchange that would get a message twice
 * @throws ValidationError for a name that the upstream's cluster does not declare, or that no policy uses
 */
export function assertFetched(
  federation: Federation,
  subjectOf: (policy: PolicyDefinition) => ErrorSubject,
): void {
  const { cluster, upstreams, sets, policies } = federation;
  const { declarations } = cluster;
  for (const upstream of upstreams) assertNamesUsed(upstream, federation);
  for (const item of listPolicySubjects(declarations)) {
    const [policy] = policies.listMatchingPolicies(item);
    if (policy === undefined) continue;
    const used = upstreamsOf(policy, upstreams, sets);
    if (used.length > 0) assertNoStream(subjectOf(policy), policy, item);
    for (const upstream of used) assertThere(cluster, upstream, item);
    if (item.kind !== 'exchange') continue;
    for (const upstream of used) assertPluginThere(upstream, item);
    assertComesOnce(cluster.linkGraph, item.vhost, item.name);
  }
}

/** Rejects a federated stream: a broker would silently ignore the policy for it. */
function assertNoStream(
  subject: ErrorSubject,
  { pattern }: PolicyDefinition,
  { name, type }: PolicySubject,
): void {
  if (type !== 'stream') return;
  throw new ValidationError(
    subject,
    `federation is for exchanges, classic and quorum queues, got pattern ${JSON.stringify(pattern)} that also matches the ` +
      `stream "${name}": use a pattern without it`,
  );
}

/** Rejects an upstream without the plugin's exchange type. The link would retry forever. */
function assertPluginThere(
  { subject, endpoint: { existingCluster } }: Upstream,
  { name }: PolicySubject,
): void {
  if (existingCluster === undefined || existingCluster.hasPlugin('rabbitmq_federation')) return;
  throw new ValidationError(
    subject,
    `exchange "${name}" needs the plugin rabbitmq_federation at its upstream, got cluster ` +
      `${existingCluster.clusterName} without it: enable it there, and name it in plugins of fromAttributes`,
  );
}

/** Rejects a name that the upstream does not have. The link may not declare it, and would retry forever. */
function assertThere(
  own: ILinkedCluster,
  { subject, endpoint, names }: Upstream,
  { kind, name: here }: PolicySubject,
): void {
  const cluster = endpoint.remote ? endpoint.cluster : own;
  const name = names[kind] ?? here;
  if (cluster === undefined || isUnresolved(name)) return;
  const { declarations, clusterName } = cluster;
  const isExchange = declarations.hasExchange(endpoint.vhost, name);
  const isQueue = declarations.queue(endpoint.vhost, name) !== undefined;
  if (kind === 'exchange' ? isExchange : isQueue) return;
  const [call, other] = kind === 'exchange' ? ['addExchange', 'queue'] : ['addQueue', 'exchange'];
  const mixedUp = isExchange || isQueue ? `, which has only the ${other} "${name}"` : '';
  throw new ValidationError(
    subject,
    `${kind} "${name}", from which ${kind} "${here}" fetches, is not declared in vhost "${endpoint.vhost}" of cluster ` +
      `${clusterName}${mixedUp}: call ${call} there, or change what the policy applies to`,
  );
}

/** Rejects an option that has no effect: federated queues ignore `exchange`, and exchanges ignore `queue`. */
function assertNamesUsed(upstream: Upstream, { cluster, upstreams, sets }: Federation): void {
  const { subject, names } = upstream;
  const scopes = cluster.declarations
    .policyList()
    .filter((policy) => upstreamsOf(policy, upstreams, sets).includes(upstream))
    .map((policy) => policy['apply-to']);
  for (const [kind, others] of [
    ['exchange', 'queues'],
    ['queue', 'exchanges'],
  ] as const) {
    const name = names[kind];
    const used = scopes.some((scope) => scope === 'all' || (scope === 'exchanges') === (kind === 'exchange'));
    if (name === undefined || used) continue;
    throw new ValidationError(
      subject,
      `${kind} "${name}" has no effect, since only ${others} fetch from here: change applyTo of the policy, or leave ${kind} out`,
    );
  }
}
