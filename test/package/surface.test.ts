import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../docs/repository';
import { DeclaredApi } from './declared-api';
import { below } from './empty-project';

const { exports: EXPORTS } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
  readonly exports: Readonly<Record<string, { readonly types?: string }>>;
};
const ENTRIES = Object.fromEntries(
  Object.entries(EXPORTS).flatMap(([entry, { types }]) =>
    types === undefined ? [] : [[entry, types.replace('./dist/', '')]],
  ),
) as Readonly<Record<string, string>>;
const DIST = join(ROOT, 'dist');
/** Their third argument is a whole environment, or comes from the library, which alone creates them. */
const WITHOUT_OWN_PROPS = ['EnvironmentStack', 'ExistingRabbitMqCluster', 'KafkaMirror'];

const api = new DeclaredApi(DIST, ENTRIES);

it('the package has five entries', () => {
  expect(Object.keys(ENTRIES)).toEqual(['.', './alicloud', './diagram', './environments', './extend']);
});

it('the declaration files compile without their internal members', () => {
  expect(api.listErrors()).toEqual([]);
});

it('nothing is deprecated', () => {
  const files = below(join(DIST, 'lib')).filter((path) => path.endsWith('.d.ts'));
  expect(files).toContain('index.d.ts');
  expect(
    files.filter((path) => readFileSync(join(DIST, 'lib', path), 'utf8').includes('@deprecated')),
  ).toEqual([]);
});

it('each declaration is exported once, under its own name', () => {
  const all = Object.keys(ENTRIES).flatMap((entry) => [...api.exportsOf(entry)]);
  expect(all.filter(([name, symbol]) => name !== symbol.name).map(([name]) => name)).toEqual([]);
  expect(new Set(all.map(([, symbol]) => symbol)).size).toBe(all.length);
});

it("each construct's options are exported as its name with Props", () => {
  const constructs = Object.keys(ENTRIES).flatMap((entry) =>
    api
      .constructsOf(entry)
      .filter(([name]) => !WITHOUT_OWN_PROPS.includes(name))
      .map(([name, options]) => ({ name, options, isExported: api.exportsOf(entry).has(options) })),
  );
  expect(constructs.map(({ name }) => name)).toEqual(expect.arrayContaining(['Warren', 'EcsPlatform']));
  expect(
    constructs.filter(({ name, options, isExported }) => options !== `${name}Props` || !isExported),
  ).toEqual([]);
});

it.each([
  ['.', 'RabbitMqCluster', 'addQueue', ['linkGraph', 'nodePorts', 'rejectsProxyProtocolOn']],
  ['.', 'Warren', 'addUser', ['linkGraph', 'backup', 'check', 'reclaims']],
  ['.', 'KafkaCluster', 'addTopic', ['nodePorts']],
  ['.', 'ZooKeeperEnsemble', 'connectString', ['nodePorts']],
  ['.', 'HaproxyPair', 'endpoint', ['listenerTls']],
  ['.', 'HaproxyListener', 'port', ['config', 'servers', 'prepareTarget', 'precede']],
  ['.', 'LinkEndpoint', 'vhost', ['brokers', 'openTo', 'uris']],
  ['./alicloud', 'EcsPlatform', 'instanceId', ['reserveBalancerAddresses']],
  ['./alicloud', 'SharedEcsPlatform', 'instanceId', ['reserveBalancerAddresses']],
])(
  'in %s, an editor offers for a %s members such as %s, and no internal ones',
  (entry, name, offered, internal) => {
    const members = api.membersOf(entry, name);
    expect(members).toContain(offered);
    expect(members.filter((member) => internal.includes(member))).toEqual([]);
  },
);
