import * as fc from 'fast-check';
import { stringify } from 'yaml';
import { LIMITS } from '../../../lib/core/model/input-limits';
import { readYaml } from '../../../lib/environments/settings/yaml-text';
import { LINEAR_LIMIT } from '../../linear-limit';
import { readWithCluster } from './written-environment';

const rabbitmq = (...lines: string[]) => readWithCluster('rabbitmq', ...lines).clusters['main'];
const read = (text: string): unknown => readYaml('prod.yaml', text);
const range = (length: number): number[] => Array.from({ length }, (_, index) => index);

describe('a name or value that YAML reads as a number', () => {
  const RESPELLED = [
    ['0571', '571'],
    ['2027.10', '2027.1'],
    ['1e3', '1000'],
    ['0x1F', '31'],
    ['+86', '86'],
    ['1234567890123456789', '1234567890123456800'],
  ];

  it.each(RESPELLED)('is refused as the key %s, with the name that may be deployed', (written, deployed) => {
    expect(() => rabbitmq('queues:', `  ${written}: {}`)).toThrow(
      `line 6: YAML reads ${written} as the number ${deployed}: write '${written}' in quotes to keep it as ` +
        `written, or write ${deployed} if that is meant or already deployed`,
    );
  });

  it.each(RESPELLED)('is refused as the value %s wherever text is allowed', (written) => {
    const places = {
      'settings.cluster_tags.area': `settings: { cluster_tags.area: ${written} }`,
      'bindings.0.arguments.id': `bindings: [{ source: a, destination: b, arguments: { id: ${written} } }]`,
      'globalParameters.a.b.0': `globalParameters: { a: { b: [${written}] } }`,
      'users.shop.consume.0': `users: { shop: { consume: [${written}] } }`,
      version: `version: ${written}`,
    };
    for (const [path, line] of Object.entries(places))
      expect(() => rabbitmq(line)).toThrow(`clusters.main.${path}: YAML reads ${written} as the number`);
  });

  it('arrives as written if it is in quotes, or spelled as usual', () => {
    expect(rabbitmq("queues: { '0571': , 571: , 1.5: , true: , null: }")).toHaveProperty('queues', {
      '0571': {},
      571: {},
      1.5: {},
      true: {},
      null: {},
    });
  });

  it('is a number for a setting that is known to be one', () => {
    expect(
      rabbitmq('hosts: 03', 'queues: { a: { maxLength: 1e6 } }', 'memoryWatermark: { relative: 0.60 }'),
    ).toMatchObject({
      hosts: 3,
      queues: { a: { maxLength: 1_000_000 } },
      memoryWatermark: { relative: 0.6 },
    });
  });
});

describe('ordinary YAML', () => {
  it('gives back what the library wrote', async () => {
    const hasOrdinaryKeys = (value: unknown): boolean =>
      !/"(?:__proto__|constructor|prototype|<<)":|e[+-]\d|\\ud/.test(JSON.stringify(value));
    await fc.assert(
      fc.property(fc.jsonValue({ maxDepth: 5 }).filter(hasOrdinaryKeys), (value) => {
        const plain: unknown = JSON.parse(JSON.stringify(value));
        expect(read(stringify(plain, { blockQuote: false }))).toEqual(plain);
      }),
    );
  });

  it('merges maps: own keys win, then the earlier map', () => {
    expect(
      read("a: &a { x: 1, y: 1 }\nb: &b { y: 2, z: 2, w: 2 }\nc: { w: 3, <<: [*a, *b], x: 3, '<<': 4 }"),
    ).toHaveProperty('c', { w: 3, x: 3, y: 1, z: 2, '<<': 4 });
    expect(rabbitmq('<<: { hosts: 1 }')).toMatchObject({ hosts: 1 });
  });

  it('may have 30,000 keys that share an anchor', LINEAR_LIMIT, () => {
    const text = ['first: &q { deliveryLimit: 5 }', ...range(30_000).map((n) => `q${n}: *q`)].join('\n');
    expect(read(text)).toHaveProperty('q29999', { deliveryLimit: 5 });
  });

  it('may have a map or list whose entries are all commented out', () => {
    const lines = ['queues:', '  # orders: {}', 'plugins:', '  # - rabbitmq_mqtt', 'settings:'];
    expect(rabbitmq(...lines)).toEqual(rabbitmq('queues: {}', 'plugins: []', 'settings: {}'));
    expect(() => rabbitmq('tls:', '  # plain: true')).toThrow('clusters.main.tls: must be');
  });
});

it.each([
  ['prototype: 1', 'line 1: prototype cannot be a key here'],
  ["a:\n  'constructor': 1", 'line 2: constructor cannot be a key here'],
  ['__proto__: { a: 1 }', '__proto__ cannot be a key here'],
  ['True: 1', 'YAML reads the key "True" as true'],
  ['~: 1', 'YAML reads the key "~" as null'],
  ['%YAML 1.1\n---\nno: 1', 'YAML reads the key "no" as false'],
  ['%YAML 1.1\n---\na: 2027-01-07', 'line 3, column 4: put this value in quotes'],
  ["1: a\n'1': b", 'line 2: the map has the key 1 twice'],
  ['a: {{ name }}', 'a key must be a name'],
  ['a: !secret b', 'line 1, column 4: Unresolved tag: !secret'],
  ['a: *b', 'the alias *b has no anchor before it'],
  ['a: &a { b: *a }', 'the alias *a is within its own anchor'],
  ['a: { <<: 5 }', '<< must merge a map'],
  ['a: 1\n---\nb: 1', 'line 2, column 1: a second document begins'],
  ['a:\n\tb: 1', 'line 2, column 1: Tabs are not allowed'],
])('refuses %j', (text, message) => {
  expect(() => read(text)).toThrow(message);
});

describe('the limits', () => {
  const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);
  const chain = (count: number, width: number): string =>
    ['a0: &a0 [text]', ...range(count).map((n) => `a${n + 1}: &a${n + 1} [${`*a${n},`.repeat(width)}]`)].join(
      '\n',
    );

  it('allow the stated depth', () => {
    expect(JSON.stringify(read(nested(LIMITS.depth)))).toBe(nested(LIMITS.depth));
  });

  it.each([
    ['one more level', nested(LIMITS.depth + 1), 'nested at most 64 deep'],
    ['a million levels', nested(1_000_000), 'nested at most 64 deep'],
    ['levels of aliases', chain(100, 1), 'nested at most 64 deep'],
    ['aliases that multiply', chain(30, 9), 'aliases must expand to at most 10000000 characters'],
  ])('refuse %s', (_, text, message) => {
    expect(() => read(text)).toThrow(message);
  });
});
