import { TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { IConnectable } from '../core/connections/connections';
import { HaproxyListener } from './haproxy-listener';

/**
 * Opens the servers' firewalls to a pair. If the pair's stack is deployed after that of the servers, it gets
 * the rules, which would otherwise form a cycle.
 */
export function openServers(pair: Construct & IConnectable, listeners: readonly HaproxyListener[]): void {
  const stack = TerraformStack.of(pair);
  for (const { connections, ports } of listeners.flatMap(({ servers }) => servers ?? [])) {
    const ownsRules =
      pair.connections.securityGroups.length > 0 &&
      connections.securityGroups.some(
        (group) => Construct.isConstruct(group) && stack.dependsOn(TerraformStack.of(group)),
      );
    for (const port of ports) {
      if (ownsRules) pair.connections.allowTo(connections, port, 'proxies');
      else connections.allowFrom(pair, port, 'proxies');
    }
  }
}
