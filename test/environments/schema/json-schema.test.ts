import { toJsonSchema } from '@valibot/to-json-schema';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { ARCHITECTURES } from '../../../lib/environments/products/schemas';
import { SERVER_SETTINGS } from '../../../lib/environments/schema/server-schema';
import { SETTINGS } from '../../../lib/environments/schema/settings-schema';
import { explain } from '../../../lib/environments/schema/values';
import { SITES_ARCHITECTURES } from '../../../lib/environments/settings/site-settings';
import { ROOT } from '../../docs/repository';
import { listKeys } from './schema-keys';
import { renderYamlReference } from './yaml-reference';

/** No setting is required in a file, because a site or a variable may supply it. */
const SOME = v.partial(SETTINGS);
const SERVER_SETTING_NAMES = Object.keys(SERVER_SETTINGS) as (keyof typeof SERVER_SETTINGS)[];
const FILE = v.strictObject({
  ...SOME.entries,
  architecture: v.optional(
    explain(
      'A RabbitMQ architecture, or another product. `shovel` and `federation` need `sites`.',
      v.picklist([...ARCHITECTURES, ...SITES_ARCHITECTURES]),
    ),
    'quorum',
  ),
  sites: v.optional(
    explain(
      'Sites of a shovel or a federation, by name. Each has the settings in which it differs from the top level.',
      v.record(v.string(), v.omit(SOME, ['architecture', 'clusters', 'vswitches', ...SERVER_SETTING_NAMES])),
    ),
  ),
});

describe('the JSON Schema of environments', () => {
  // JSON Schema cannot express check functions. They still run when a file is read.
  const schema = toJsonSchema(FILE, {
    ignoreActions: ['check'],
    // A cluster on `machines` has no slot.
    overrideSchema: ({ jsonSchema }) =>
      jsonSchema.required && {
        ...jsonSchema,
        required: jsonSchema.required.filter((name) => name !== 'slot'),
      },
  });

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
    const keys = listKeys(schema);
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

  it('is named by prod', () => {
    const text = readFileSync(join(ROOT, 'environments/prod.yaml'), 'utf8');
    expect(text).toMatch(/^# yaml-language-server: \$schema=\.\.\/environment\.schema\.json\n/);
  });
});
