/** Checks of settings that several products' adapters share. */
import { SoftwareVersion } from '../../core/model/product/software-version';
import { ClusterSettings } from '../schema/cluster-schema';
import { EnvironmentSettings } from '../schema/settings-schema';
import { ProductKind } from './product-adapter';

type TopicPermissions = Readonly<
  Partial<Record<'produce' | 'consume' | 'groups' | 'transactionalIds', readonly string[] | undefined>>
>;

/** Lists the problems in the permissions of users who produce to and consume from topics. */
export function topicUserProblems(own: {
  readonly users?: Readonly<Record<string, TopicPermissions>> | undefined;
  readonly topics?: object | undefined;
}): readonly string[] {
  return Object.entries(own.users ?? {}).flatMap(([user, permissions]) =>
    permissionProblems(`users.${user}`, permissions, own.topics),
  );
}

function permissionProblems(
  path: string,
  permissions: TopicPermissions,
  topics: object | undefined,
): readonly string[] {
  const { produce = [], consume = [], groups, transactionalIds } = permissions;
  const fix = 'add it to topics, or grant it in acls';
  return [
    ...reportUndeclaredNames(`${path}.produce`, produce, topics, fix),
    ...reportUndeclaredNames(`${path}.consume`, consume, topics, fix),
    ...(consume.length > 0 && groups === undefined
      ? [`${path}.groups: is missing: name the consumer groups that it joins`]
      : []),
    ...(consume.length === 0 && groups !== undefined
      ? [`${path}.consume: is missing: name the topics of its groups`]
      : []),
    ...(produce.length === 0 && transactionalIds !== undefined
      ? [`${path}.produce: is missing: name the topics of its transactions`]
      : []),
  ];
}

/** Lists a problem for each of `names` that is not a key of `declared`. */
export function reportUndeclaredNames(
  path: string,
  names: readonly string[] | undefined,
  declared: object | undefined,
  fix: string,
): readonly string[] {
  return (names ?? [])
    .filter((name) => !Object.hasOwn(declared ?? {}, name))
    .map((name) => `${path}: must be declared, got ${name}: ${fix}`);
}

/** Compares `version` with the tag of the image. A mismatch would otherwise show only on the machines. */
export function taggedImageProblems(
  { kind, line }: SoftwareVersion<ProductKind>,
  { version = line }: Pick<ClusterSettings, 'version'>,
  { images }: EnvironmentSettings,
): readonly string[] {
  const given = images[kind] ?? '';
  const [, tagged] = new RegExp(`(?:^|/)${kind}:(\\d+\\.\\d+)[^/]*$`).exec(given) ?? [];
  if (tagged === undefined || `${version}.`.startsWith(`${tagged}.`)) return [];
  return [`version: must match the image, got ${version} for ${given}: set version to '${tagged}'`];
}
