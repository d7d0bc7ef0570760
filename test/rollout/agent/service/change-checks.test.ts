import { SECRETS_DIRECTORY } from '../../../../lib/core/model/hosts/service';
import { MANIFEST_PATH } from '../../../../lib/core/node/bundle';
import { hasOnlyNewDeclarations } from '../../../../lib/rollout/agent/service/change-checks';
import { resourcesOf } from '../../../docker/fixture';
import { declareStack, docker, Product } from '../../delivery/changed-programs';
import { deliveredService } from '../../requests';

const secret = (name: string): string => `${SECRETS_DIRECTORY}/${name}`;

it.each<[Product, string, readonly string[], boolean]>([
  ['rabbitmq', 'rabbitmq', ['definitions.json'], true],
  ['rabbitmq', 'rabbitmq', ['definitions.json', MANIFEST_PATH, secret('user-app')], true],
  ['rabbitmq', 'rabbitmq', ['definitions.json', 'enabled_plugins'], false],
  ['rabbitmq', 'rabbitmq', [MANIFEST_PATH], false],
  ['rabbitmq', 'rabbitmq', [secret('tls-key')], false],
  ['kafka', 'broker', [secret('user-app')], true],
  ['rocketmq', 'name-server', [secret('user-app')], true],
  ['valkey', 'server', ['/users.acl', secret('user-app')], true],
  ['valkey', 'server', [secret('inner-password')], false],
  ['zookeeper', 'zookeeper', [secret('user-app')], false],
])('%s: a %s with other %j has only new declarations: %s', (product, name, differing, expected) => {
  const resources = resourcesOf(declareStack(docker, product, { props: { tls: true } }));
  const service = deliveredService(resources['terraform_data'], 'it-1', name);
  const paths = differing.map(
    (end) => service.files.find(({ path }) => path.endsWith(end))?.deliveredTo ?? end,
  );
  const found = { paths: new Set(paths), unapplied: false, hasInterNodeCertificate: true };
  expect(hasOnlyNewDeclarations(service, found)).toBe(expected);
  expect(hasOnlyNewDeclarations(service, { ...found, unapplied: true })).toBe(false);
});
