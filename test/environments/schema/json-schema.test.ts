import { JsonSchema, toJsonSchema } from '@valibot/to-json-schema';
import { join } from 'node:path';
import * as v from 'valibot';
import { SERVER_SETTINGS } from '../../../lib/environments/schema/server-schema';
import { SETTINGS } from '../../../lib/environments/schema/settings-schema';
import { SAME_AT_ALL_SITES } from '../../../lib/environments/settings/site-settings';
import { ROOT } from '../../docs/repository';
import { listAlternatives, listKeys, toSchema } from './schema-keys';
import { renderYamlReference } from './yaml-reference';

/** No setting is required in a file, because a site or a variable may supply it. */
const NETWORK = toJsonSchema(v.partial(SETTINGS), {
  // JSON Schema cannot express check functions. They still run when a file is read.
  ignoreActions: ['check'],
  // A cluster on `machines` has no slot.
  overrideSchema: ({ jsonSchema }) =>
    jsonSchema.required && { ...jsonSchema, required: jsonSchema.required.filter((name) => name !== 'slot') },
});
const [RABBITMQ = {}] = listAlternatives(
  toSchema(toSchema(NETWORK.properties?.['clusters']).additionalProperties),
);

/** Describes a map that may have any key of `schema`, which is at `pointer`, apart from `excluded`. */
function referToKeys(schema: JsonSchema, pointer: string, excluded: readonly string[]): JsonSchema {
  const names = Object.keys(schema.properties ?? {}).filter((name) => !excluded.includes(name));
  const properties = Object.fromEntries(
    names.map((name) => [name, { $ref: `${pointer}/properties/${name}` }]),
  );
  return { type: 'object', properties, additionalProperties: false };
}

const SITE = referToKeys(NETWORK, '#', [...SAME_AT_ALL_SITES, 'vswitches', ...Object.keys(SERVER_SETTINGS)]);
const SITE_CLUSTERS: JsonSchema = {
  description: 'Keys in which the cluster of this site differs from the entry at the top level.',
  type: 'object',
  properties: {
    rabbitmq: referToKeys(RABBITMQ, '#/properties/clusters/additionalProperties/oneOf/0', [
      'floatingAddress',
      'plainNames',
      'warren',
      'handBack',
      'siteLinks',
    ]),
  },
  additionalProperties: false,
};
const SITES: JsonSchema = {
  description:
    'Regions or networks, by name, that each run the cluster `rabbitmq` with its `siteLinks`. Each has the keys in which it differs from the top level, those of the cluster under `clusters.rabbitmq`.',
  type: 'object',
  additionalProperties: { ...SITE, properties: { ...SITE.properties, clusters: SITE_CLUSTERS } },
};

describe('the JSON Schema of environments', () => {
  const schema = { ...NETWORK, properties: { ...NETWORK.properties, sites: SITES } };

  it('is up to date: `npx vitest run test/environments --update` writes it', async () => {
    await expect(`${JSON.stringify(schema, undefined, 2)}\n`).toMatchFileSnapshot(
      join(ROOT, 'environment.schema.json'),
    );
  });

  it('has a current reference page, which the same command writes', async () => {
    const required = Object.entries(SETTINGS.entries).flatMap(([key, { type }]) =>
      type === 'optional' ? [] : key,
    );
    await expect(renderYamlReference({ ...schema, required })).toMatchFileSnapshot(
      join(ROOT, 'docs/yaml-reference.md'),
    );
  });

  it('describes every key, at any depth', () => {
    const keys = listKeys(NETWORK);
    expect(keys.map(({ path }) => path)).toEqual(
      expect.arrayContaining([
        'region',
        'machines[].login',
        'mirrors.go',
        'clusters.NAME.queues.NAME.alarm.backlog',
      ]),
    );
    expect(keys.filter((key) => !key.schema.description).map(({ path }) => path)).toEqual([]);
  });

  it('lets a site set some keys of the cluster, and requires none', () => {
    const keys = listKeys(SITES, 'sites');
    expect(keys.map(({ path }) => path)).toEqual(
      expect.arrayContaining(['sites.NAME.region', 'sites.NAME.clusters.rabbitmq.queues']),
    );
    expect(keys.filter(({ parent }) => parent.required !== undefined)).toEqual([]);
    const resolve = (pointer: string): unknown =>
      pointer
        .split('/')
        .slice(1)
        .reduce<unknown>((part, name) => Reflect.get(toSchema(part), name), schema);
    const pointers = keys.flatMap((key) => key.schema.$ref ?? []);
    expect(pointers.filter((pointer) => resolve(pointer) === undefined)).toEqual([]);
  });
});
