import { App } from 'cdktf';
import { DeploySummary, Secret } from '../../../lib';
import { ROWS } from '../contract/rows';
import { GUESTS } from '../walk/plan';
import { ContractSettings, tlsOf } from './contract';
import { addOutputs, dockerStack } from './stack';

/**
 * Declares the product of a contract row for the random walk. As in a program that `init` writes, it has a
 * summary, the default timeouts, and passwords that derive from one secret.
 */
export async function declare(app: App, settings: ContractSettings): Promise<void> {
  const { ROW } = await ROWS[settings.product]();
  const { stack, platform } = dockerStack(app, settings);
  const seed = Secret.generate(stack, 'user-passwords');
  const { product, endpoint } = ROW.declare(stack, {
    common: { platform, name: `${settings.prefix}-it` },
    users: settings.users.map((name) => [name, seed.derive(name)]),
    value: settings.value,
    hasExtras: settings.hasExtras === true,
    keepsPlainEndpoint: true,
    props: { ...tlsOf(settings.tls), ...settings.props },
  });
  new DeploySummary(stack, 'summary');
  // The walk also needs the password of the user that is not declared, to see that it is rejected.
  const passwords = Object.fromEntries(['app', ...GUESTS].map((name) => [name, seed.derive(name).value]));
  addOutputs(stack, {
    endpoint,
    administrator: product.administratorName,
    passwords: { ...passwords, [product.administratorName]: product.administratorPassword.value },
    addresses: product.nodes.map(({ address }) => address),
  });
}
