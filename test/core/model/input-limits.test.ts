import { createHash } from 'node:crypto';
import { readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LIMITS } from '../../../lib/core/model/input-limits';
import { readJsonFile } from '../../../lib/core/model/text/json-file';
import { readTextFile } from '../../../lib/core/model/text/text-file';
import { Secret } from '../../../lib/core/secret';
import { DefinitionsBuilder } from '../../../lib/rabbitmq/declarations/definitions-builder';
import { Definitions } from '../../../lib/rabbitmq/import/definitions';
import { RabbitMqVersion } from '../../../lib/rabbitmq/versions/version';
import { suppliedFile } from '../../../lib/rollout/operator/supplied-file';
import { LINEAR_LIMIT } from '../../linear-limit';
import { ADMINISTRATOR } from '../../rabbitmq/declarations/topologies';
import { placing } from '../../rabbitmq/placed-cluster';
import { createTestFolder } from '../../written-stack';

const TEXT = '{"queues":[{"name":"订单"}]}';
const GBK = Buffer.from('{"queues":[{"name":"\xb6\xa9\xb5\xa5"}]}', 'latin1');
const range = (length: number): number[] => Array.from({ length }, (_, index) => index);

function save(content: string | Buffer, name = 'file.json'): string {
  const path = join(createTestFolder(), name);
  writeFileSync(path, content);
  return path;
}

describe.each<[string, (path: string) => unknown]>([
  ['a text file', (path) => readTextFile(path)],
  ['definitions', (path) => Definitions.fromFile(path)],
  ['a secret', (path) => Secret.fromFile(path)],
  ['a file to restore', suppliedFile],
])('%s', (_, reader) => {
  const read = (path: string) => Promise.try(reader, path);

  it.each([
    ['GBK', GBK],
    ['UTF-16', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
    ['UTF-16 without a mark', Buffer.from('{}', 'utf16le')],
  ])('in %s is refused with its name and the fix', async (_encoding, bytes) => {
    await expect(read(save(bytes))).rejects.toThrow(/file\.json: .*must be text in UTF-8.*save it as UTF-8/);
  });

  it('of 3 GB is refused by its size', async () => {
    const path = save('');
    truncateSync(path, 3e9);
    await expect(read(path)).rejects.toThrow(/must have at most \d+ bytes, got 3000000000/);
  });
});

it('drops a byte order mark', () => {
  expect(readTextFile(save(`\ufeff${TEXT}`))).toBe(TEXT);
});

it('has every limit in the manual', () => {
  const page = readFileSync(join(__dirname, '../../../docs/limits.md'), 'utf8');
  const UNITS: Readonly<Record<string, number>> = { kB: 1e3, MB: 1e6, MiB: 2 ** 20, GiB: 2 ** 30, s: 1000 };
  const stated = Array.from(
    page.matchAll(/\| ([\d,]+) ?(\w*) +\|$/gm),
    ([, number = '', unit = '']) => Number(number.replaceAll(',', '')) * (UNITS[unit] ?? 1),
  );
  expect(stated).toEqual(expect.arrayContaining(Object.values(LIMITS)));
});

it('refuses a folder to restore by the size of all its files', async () => {
  const path = save('', 'one');
  writeFileSync(`${path}-more`, '');
  for (const each of [path, `${path}-more`]) truncateSync(each, 1.1e9);
  await expect(suppliedFile(join(path, '..'))).rejects.toThrow('less than 2 GiB, got 2200000000 bytes');
});

it('names a damaged JSON file and the line', () => {
  const path = save('{\n"app": "node main.mts",\n}', 'cdktf.json');
  expect(() => readJsonFile(path)).toThrow(
    /cdktf\.json: the file must be JSON, got a syntax error in line 3/,
  );
});

it('refuses a password file that Terraform would normalise', () => {
  expect(() => Secret.fromFile(save('cafe\u0301\n'))).toThrow('must be in Unicode form NFC');
});

describe('a definitions file', () => {
  const withValue = (value: string) => () =>
    Definitions.fromFile(save(`{ "global_parameters": [\n{ "name": "a", "value": ${value} }] }`));

  it.each([
    [`${'['.repeat(20_000)}${']'.repeat(20_000)}`, 'nested at most 64 deep, got more in line 2'],
    ['1234567890123456789', 'must not need rounding, got 1234567890123456789 in line 2'],
  ])('is refused for what cannot be passed on: %#', (value, message) => {
    expect(withValue(value)).toThrow(message);
  });

  it('may have such things in strings, and long fractions', () => {
    expect(withValue(`["\\"${'['.repeat(99)} 1234567890123456789", 0.12345678901234567890]`)).not.toThrow();
  });
});

it.each([
  [['# a', `cluster_tags.a = ${GBK.toString()}`], 'got U+FFFD in line 2'],
  [range(LIMITS.extraLines + 1).map((n) => `# ${n}`), 'extraLines must have at most 5000 lines'],
])('refuses extra lines from a wrong file: %#', (extraLines, message) => {
  expect(placing({ extraLines })).toThrow(message);
});

describe("RabbitMQ's patterns", () => {
  const create = (version = RabbitMqVersion.V4_3) => new DefinitionsBuilder(version, { nodes: 3 });
  const unrelated = range(60).map((n) => createHash('md5').update(String(n)).digest('hex'));
  const CAP = { 'max-length': 5 };

  function grantAll(definitions: DefinitionsBuilder, names: readonly string[]): string | undefined {
    definitions.addUser('billing', { passwordless: true });
    for (const name of names) definitions.users.grant('billing', '/', 'read', name);
    return definitions.toDocument(ADMINISTRATOR).permissions.at(-1)?.read;
  }

  it('hold thousands of grants on related names', LINEAR_LIMIT, () => {
    const names = range(10_000).map((n) => `billing.invoices.region-${n}`);
    expect(grantAll(create(), names)?.length).toBeLessThan(100);
  });

  it('are refused if the release would reject their bytes', () => {
    expect(() => grantAll(create(), unrelated)).toThrow(
      /billing.*read in vhost "\/", with its grants, must make a pattern of at most 1024 bytes, got \d{4}/,
    );
    expect(grantAll(create(RabbitMqVersion.V3_13), unrelated)?.length).toBeGreaterThan(1024);
    const definitions = create();
    definitions.addPolicy('cap', { pattern: '订单'.repeat(171), definition: CAP });
    expect(() => definitions.toDocument(ADMINISTRATOR)).toThrow('at most 1024 bytes, got 1026');
  });

  it('are refused if they backtrack', () => {
    const definitions = create();
    definitions.addQueue('orders_payment_confirmation_retry_eu-v2');
    definitions.addPolicy('dotted', { pattern: '^(\\w+\\.?)+$', definition: CAP });
    expect(() => definitions.toDocument(ADMINISTRATOR)).toThrow(/must not backtrack.*orders_payment/);
  });

  it('are limited in number only if no literal part tells them apart', LINEAR_LIMIT, () => {
    const withPolicies = (patternOf: (n: number) => string) => () => {
      const definitions = create();
      for (const n of range(LIMITS.policiesPerName + 1)) {
        definitions.addQueue(`jobs.t${n}`);
        definitions.addPolicy(`p${n}`, { pattern: patternOf(n), definition: CAP });
      }
      return definitions.toDocument(ADMINISTRATOR);
    };
    expect(withPolicies((n) => `^jobs.*\\.t${n}$`)).not.toThrow();
    expect(withPolicies((n) => `t${n}$|u${n}$`)).toThrow('at most 1000 patterns of a vhost');
  });
});
