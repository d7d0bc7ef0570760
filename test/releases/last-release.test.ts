// Fails if something that the last release accepted is removed or narrowed.
import { Command } from 'commander';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as featureFlags from '../../lib/core/model/deployment/feature-flags';
import { ROOT, textFiles } from '../docs/repository';
import { listCommandLines } from './command-lines';
import { listSchemaChanges } from './schema-changes';
import { listTypeChanges } from './type-changes';

const [REPORT, SCHEMA, FLAGS] = ['cdktf-brokers.api.md', 'environment.schema.json', 'flags.txt'];

const read = (...path: readonly string[]): string => readFileSync(join(ROOT, ...path), 'utf8');
const readReleased = (name: string): string => read('test/golden/last-release', name);

async function loadCommands(): Promise<readonly Command[]> {
  const found = textFiles()
    .filter(({ path }) => path.startsWith('lib/command/'))
    .flatMap(({ path, text }) =>
      (text.match(/(?<=^export function )\w+(?=\(\): Command )/gm) ?? []).map((name) => ({ path, name })),
    );
  return Promise.all(
    found.map(async ({ path, name }) => {
      const { [name]: create } = (await import(join(ROOT, path))) as Record<string, () => Command>;
      assert(create);
      return create();
    }),
  );
}

it('the public types accept and return what they did', () => {
  expect(listTypeChanges(readReleased(REPORT), read('test/golden', REPORT))).toEqual([]);
});

it('the YAML keys accept what they did', () => {
  expect(listSchemaChanges(JSON.parse(readReleased(SCHEMA)), JSON.parse(read(SCHEMA)))).toEqual([]);
});

it('the commands, their flags and the feature flags are all still there', async () => {
  const lines = [
    ...(await loadCommands()).flatMap(listCommandLines),
    ...Object.values(featureFlags).filter((each) => typeof each === 'string'),
  ].sort();
  expect(
    readReleased(FLAGS)
      .trim()
      .split('\n')
      .filter((line) => !lines.includes(line)),
  ).toEqual([]);
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot(join(ROOT, 'test/golden', FLAGS));
});
