import { TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { defined } from '../core/model/options';
import { ServerTlsOptions } from '../core/model/tls';
import { Secret } from '../core/secret';
import { productOf, PRODUCTS } from '../products/adapters';
import { clustersOf, NamedCluster } from './cluster-settings';
import { Site } from './site';
import { existingFile, readText } from './text-file';

/** Adds the cluster of the site's `architecture`, or its `clusters`, with front ends and outputs. */
export function addClusters(stack: TerraformStack, site: Site): void {
  const { clusters, architecture } = site.settings;
  if (clusters === undefined) productOf(architecture).serve(stack, site);
  else addNamedClusters(stack, site);
}

function addNamedClusters(stack: TerraformStack, shared: Site): void {
  for (const cluster of clustersOf(shared.settings)) {
    const { name: id, own, settings } = cluster;
    const name = `${stack.node.id}-${id}`;
    const front = new Construct(stack, `${id}-front`);
    const site = shared.another(front, settings, {
      name,
      brokersName: name,
      idPrefix: `${id}_`,
      alias: id,
      ...defined({ addresses: own.addresses }),
    });
    const product = PRODUCTS[own.product];
    const { hosts, openFiles, readyTimeoutSeconds } = own;
    const props = {
      platform: site.platform,
      name,
      administrator: site.secret('password', 'administrator-password'),
      ...site.secret('innerPassword', product.innerSecretName ?? 'inner-password'),
      ...defined({
        hosts,
        openFiles,
        readyTimeoutSeconds,
        logFormat: settings.logFormat,
        addresses: own.addresses,
        settings: own.settings,
        tls: tlsOf(cluster, site),
      }),
    };
    const servers = product.add({ scope: stack, id, site, props }, own);
    site.output('administrator_name', servers.administratorName);
    site.outputSecret('administrator_password', servers.administratorPassword);
  }
}

/** Reads the certificates. Terraform reads the key, or the nodes fetch it. */
function tlsOf({ name, own: { tls } }: NamedCluster, site: Site): ServerTlsOptions | undefined {
  if (tls === undefined) return undefined;
  const existing = (setting: string, path: string): string =>
    existingFile(`clusters.${name}.tls.${setting}`, path);
  const read = (setting: string, path: string): string => readText(existing(setting, path), path);
  const { serverName, plain } = tls;
  const authority = tls.authority === undefined ? undefined : read('authority', tls.authority);
  const fetched = tls.key === undefined ? site.secret('key', 'tls-key').key : undefined;
  const key = fetched ?? Secret.fromFile(existing('key', tls.key ?? ''));
  return {
    certificate: read('certificate', tls.certificate),
    key,
    ...defined({ authority, serverName, plain }),
  };
}
