import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './repository';

/** The networks that tests create on their shared engine, with the first and last address of each. */
const NETWORKS = ['test/e2e', 'test/parsers', 'simulator/test/e2e'].flatMap((folder) =>
  readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.test.ts'))
    .flatMap((file) => {
      const text = readFileSync(join(ROOT, folder, file), 'utf8');
      return [...text.matchAll(/'(172\.\d+\.\d+\.\d+)\/(\d+)'/g)].map(([cidr, address = '', length]) => {
        const first = address.split('.').reduce((number, part) => 256 * number + Number(part), 0);
        return { file: `${folder}/${file}`, cidr, first, last: first + 2 ** (32 - Number(length)) - 1 };
      });
    }),
);

it('no two test files have addresses in common: they may run at the same time', () => {
  const shared = NETWORKS.flatMap((one) =>
    NETWORKS.filter(
      (other) => one.file < other.file && one.first <= other.last && other.first <= one.last,
    ).map((other) => `${one.cidr} of ${one.file} and ${other.cidr} of ${other.file}`),
  );
  expect(NETWORKS.length).toBeGreaterThan(20);
  expect(shared).toEqual([]);
});
