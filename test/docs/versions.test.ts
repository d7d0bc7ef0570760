import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Recipe } from '../../lib/images/build-spec';
import { listRecipeKinds } from '../../lib/images/recipes';
import { upgradeAnswers, UpgradeCondition, upgradeSources } from '../../lib/rabbitmq/versions/upgrades';
import { RabbitMqVersion } from '../../lib/rabbitmq/versions/version';
import { ROOT } from './repository';

const page = readFileSync(join(ROOT, 'docs/versions.md'), 'utf8');

function sectionOf(heading: string): string {
  return page.split(/^## /m).find((text) => text.startsWith(`${heading}\n`)) ?? '';
}

function readRecipes(kind: string): Readonly<Record<string, Recipe>> {
  return JSON.parse(readFileSync(join(ROOT, 'images', kind, 'series.json'), 'utf8')) as Record<
    string,
    Recipe
  >;
}

/** Returns the cells of the table rows under a heading, for the rows that begin with a release series. */
function rowsOf(heading: string): readonly (readonly string[])[] {
  return [...sectionOf(heading).matchAll(/^\| (\d+\.\d+) +\|(.*)\|$/gm)].map(([, series = '', rest = '']) => [
    series,
    ...rest.split('|').map((cell) => cell.trim()),
  ]);
}

/**
 * How the page words each precondition of an upgrade. Feature flags apply to all upgrades, and conditions
 * that always hold are omitted.
 */
const BEFORE: Readonly<Record<Exclude<UpgradeCondition, 'feature_flags' | 'message_size'>, string>> = {
  khepri: 'the metadata in Khepri',
  no_khepri: 'no Khepri',
  no_mirrors: 'no policy with `ha-` keys',
  no_transients: 'no queue that is neither durable nor exclusive',
  no_drops: 'no message redelivered 20 times',
  no_small_frames: 'no client with `frame_max` below 8192',
};

describe('the page of versions', () => {
  it('has the upgrades that are possible', () => {
    const rows = rowsOf('Upgrades');
    expect(rows.length).toBeGreaterThan(5);
    for (const [to = '', from] of rows) expect([to, from]).toEqual([to, upgradeSources(to).join(', ')]);
  });

  it('has what must hold before each of them', () => {
    for (const [to = '', , before = ''] of rowsOf('Upgrades')) {
      const asked = upgradeAnswers(to).flatMap(({ answer }) => (typeof answer === 'string' ? [] : answer));
      for (const [condition, words] of Object.entries(BEFORE)) {
        const isAsked = asked.some((each) => each === condition);
        expect([to, condition, before.includes(words)]).toEqual([to, condition, isAsked]);
      }
    }
  });

  it('has the images and the metadata stores of each series', () => {
    const recipes = readRecipes('rabbitmq');
    const rows = rowsOf('Series and images');
    expect(rows.map(([series]) => series)).toEqual(
      expect.arrayContaining(Object.keys(recipes).filter((series) => recipes[series]?.debian !== undefined)),
    );
    for (const [series = '', store = '', image, suite] of rows) {
      const { official, debian = '' } = recipes[series] ?? {};
      expect([series, image, suite]).toEqual([series, `\`${official}\``, debian]);
      const { metadataStores, defaultMetadataStore } = RabbitMqVersion.of(series);
      expect(store.toLowerCase().split(',')[0]).toBe(defaultMetadataStore);
      expect([series, store.includes('optionally')]).toEqual([
        series,
        metadataStores.length > 1 && defaultMetadataStore === 'mnesia',
      ]);
    }
    expect(page).toContain(`\`${readRecipes('proxy')['3.2']?.base}\``);
  });

  it.each(listRecipeKinds().filter((kind) => kind !== 'rabbitmq'))(
    'has the pinned releases of %s',
    (kind) => {
      const releases = Object.values(readRecipes(kind)).flatMap(({ release, base, programs = {} }) =>
        [
          release ?? base?.split(':')[1] ?? [],
          ...Object.values(programs).map((image) => image.replace(/.*:v?/, '')),
        ].flat(),
      );
      expect(releases).not.toEqual([]);
      for (const release of releases) expect(sectionOf('Which series get fixes')).toContain(release);
    },
  );
});
