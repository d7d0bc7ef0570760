import { TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { AlibabaCloudProvider } from '../../../../alicloud/alibaba-cloud-provider';
import { NetworkPeering, PeeredNetwork } from '../../../../alicloud/network/network-peering';
import { useProvider } from '../../../../alicloud/provider/provider-scope';
import { omitUndefined } from '../../../../core/model/options/options';
import { Secret } from '../../../../core/secret';
import { RabbitMqCluster } from '../../../../rabbitmq/cluster';
import { EnvironmentSettings } from '../../../schema/settings-schema';
import { clustersOf } from '../../../settings/named-clusters';
import { SitesSettings } from '../../../settings/site-settings';
import { addBackup } from '../../../stack/backup-site';
import { outputAdministrator, placeCluster } from '../../../stack/clusters';
import { NetworkNames } from '../../../stack/ecs-props';
import { EcsSite } from '../../../stack/ecs-site';
import { addMonitoring } from '../../../stack/monitoring-site';
import { selectOverrides } from '../../../stack/overrides';
import { keepState, providerProps } from '../../../stack/provider';
import { fetchedSecret } from '../../../stack/secrets';
import { rabbitMqProps, serveRabbitMq } from '../adapter';
import { RabbitMqClusterSettings } from '../schema';
import { addFederationLinks } from './federation';
import { FEDERATED_EXCHANGE } from './linked-names';
import { addShovelLinks } from './shovel';

interface Site {
  readonly name: string;
  readonly scope: Construct;
  readonly provider: AlibabaCloudProvider;
  readonly ecs: EcsSite;
}

/** Creates the network and the platform of one site. */
export type PlaceSite = (scope: Construct, settings: EnvironmentSettings, names: NetworkNames) => EcsSite;

/** Adds clusters in several regions, with links between them over peerings of their networks. */
export function addLinkedSites(stack: TerraformStack, settings: SitesSettings, placeSite: PlaceSite): void {
  const sites = [...settings.sites].map(([name, each]) => createSite(stack, name, each, placeSite));
  connect(stack, sites);
  const [first] = settings.sites.values();
  if (first === undefined) return;
  keepState(stack, first);
  const placed = sites.flatMap((site) =>
    clustersOf(site.ecs.settings).map((entry) => {
      const own = entry.own as RabbitMqClusterSettings;
      const place = placeCluster(site.ecs, entry);
      const cluster = site.ecs.constructs.rabbitmq(stack, site.name, rabbitMqProps(place, own));
      return { ...site, own, place, cluster };
    }),
  );
  // Each site fetches the link password from its own region.
  const linkPassword = fetchedSecret(first, `${stack.node.id}-link-password`);
  const clusters = Object.fromEntries(placed.map(({ name, cluster }) => [name, cluster]));
  link(stack, clusters, settings.links, omitUndefined({ linkPassword }));
  for (const { scope, ecs, own, place, cluster } of placed) {
    serveRabbitMq(place, cluster, own);
    outputAdministrator(place.site, cluster, own);
    addBackup(scope, ecs, [cluster]);
    addMonitoring(scope, ecs, [cluster, ...scope.node.findAll()]);
  }
}

function createSite(
  stack: TerraformStack,
  name: string,
  settings: EnvironmentSettings,
  placeSite: PlaceSite,
): Site {
  const provider = new AlibabaCloudProvider(stack, `alicloud-${name}`, {
    ...providerProps(settings),
    alias: name,
  });
  const scope = new Construct(stack, `${name}-site`);
  useProvider(scope, provider);
  const ecs = placeSite(scope, settings, { name: `${stack.node.id}-${name}`, idPrefix: `${name}_` });
  return { name, scope, provider, ecs };
}

/** Peers every site with every other one, because links run between all of them. */
function connect(stack: TerraformStack, sites: readonly Site[]): void {
  const end = ({ ecs, provider }: Site): PeeredNetwork => ({ network: ecs.network, provider });
  sites.forEach((to, index) => {
    for (const from of sites.slice(0, index)) {
      new NetworkPeering(stack, `${from.name}-${to.name}`, {
        from: end(from),
        to: end(to),
        // The peering belongs to the requester's region.
        tags: from.ecs.settings.tags,
        ...selectOverrides(from.ecs.settings, 'peering'),
      });
    }
  });
}

function link(
  stack: TerraformStack,
  clusters: Readonly<Record<string, RabbitMqCluster>>,
  { type, queues }: SitesSettings['links'],
  login: { readonly linkPassword?: Secret },
): void {
  const { near, far } = clusters;
  if (type === 'federation')
    addFederationLinks(stack, { clusters, exchange: FEDERATED_EXCHANGE, queue: queues[0] ?? '', ...login });
  else if (near && far) addShovelLinks(stack, { near, far, queues, ...login });
}
