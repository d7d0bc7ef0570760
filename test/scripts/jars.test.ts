import { spawnSync, SpawnSyncReturns } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { ROOT } from '../../scripts/load';

describe('npm run jars', () => {
  const LIST = 'images/shop/jars.sha256';
  let checkout: string;
  const write = (file: string, text: string): void => {
    writeFileSync(join(checkout, file), text, { mode: 0o755 });
  };
  const read = (file: string): string => readFileSync(join(checkout, file), 'utf8');
  const call = (...args: readonly string[]): SpawnSyncReturns<string> =>
    spawnSync(process.execPath, ['scripts/jars.mjs', ...args], {
      cwd: checkout,
      encoding: 'utf8',
      env: { PATH: `${checkout}:/usr/bin:/bin`, POM: join(checkout, 'pom.xml') },
    });

  beforeEach(() => {
    checkout = mkdtempSync(join(tmpdir(), 'brokers-checkout-'));
    cpSync(join(ROOT, 'scripts'), join(checkout, 'scripts'), { recursive: true });
    symlinkSync(join(ROOT, 'node_modules'), join(checkout, 'node_modules'));
    mkdirSync(join(checkout, 'images/shop'), { recursive: true });
    write('images/shop/series.json', '{ "1.2": { "release": "1.2.3", "jars": "jars.sha256" } }');
    write('images/shop/jars.yaml', 'roots: [org:shop:$release]\noverrides: [org:net-bom:4]');
    write(LIST, 'previous\n');
    const files = 'z.jar org/a.jar org/a.pom org/a-osx-x86_64.jar';
    write('mvn', `#!/bin/sh\ncp pom.xml "$POM" && mkdir -p jars/org && cd jars && touch ${files}`);
  });

  afterEach(() => {
    rmSync(checkout, { recursive: true });
  });

  it('writes the sorted checksums of the jars for Linux, and only compares with --check', () => {
    expect([call('--check').status, read(LIST)]).toEqual([1, 'previous\n']);
    expect(call('shop').stdout).toBe(`wrote ${LIST}\n  - previous\n  + org/a.jar\n  + z.jar\n`);
    const sum = createHash('sha256').digest('hex');
    expect(read(LIST)).toBe(`${sum}  org/a.jar\n${sum}  z.jar\n`);
    expect(read('pom.xml')).toMatch(/net-bom.*<scope>import<.*\n.*shop<\/artifactId><version>1\.2\.3</);
    expect(call('--check').status).toBe(0);
  });

  it("prefers a declaration that has the list's name", () => {
    write('images/shop/series.json', '{ "1.1": { "release": "1.1.9", "jars": "jars-1.1.sha256" } }');
    call();
    expect(read('pom.xml')).toContain('<artifactId>shop</artifactId><version>1.1.9<');
    write('images/shop/jars-1.1.yaml', 'roots: [org:store:$release]');
    call();
    expect(read('pom.xml')).toContain('<artifactId>store</artifactId><version>1.1.9<');
  });

  it('keeps the list if Maven fails', () => {
    write('mvn', '#!/bin/sh\necho no such artifact; exit 1');
    const { status, stderr } = call();
    expect(stderr).toContain('no such artifact');
    expect([status, read(LIST)]).toEqual([1, 'previous\n']);
  });

  it('lists all problems of a declaration', () => {
    write('images/shop/jars.yaml', 'root: []\noverrides: [org:a:LATEST, org:b:1-SNAPSHOT]');
    const { status, stderr } = call();
    expect(stderr).toMatch(/roots must list.*\n.*unknown key root:.*\n.*org:a:LATEST.*\n.*org:b:1-SNAPSHOT/);
    expect(status).toBe(1);
  });
});

it.each(['kafka', 'mirror', 'rocketmq', 'zookeeper'])(
  'the lists of %s have the declared versions',
  (image) => {
    const read = (file: string): string => readFileSync(join(ROOT, 'images', image, file), 'utf8');
    const series = JSON.parse(read('series.json')) as Record<string, { release: string; jars: string }>;
    for (const { release, jars } of Object.values(series)) {
      const own = jars.replace('.sha256', '.yaml');
      const declaration = existsSync(join(ROOT, 'images', image, own)) ? own : 'jars.yaml';
      const text = read(declaration).replaceAll('$release', release);
      const { roots = [], overrides = [], extras = [] } = parse(text) as Record<string, string[]>;
      for (const [group, artifact, version] of [...roots, ...overrides, ...extras].map((each) =>
        each.split(':'),
      )) {
        const name = artifact?.replace(/-bom$/, '[^/]*');
        expect(read(jars), 'run npm run jars').toMatch(new RegExp(` ${group}/${name}/${version}/`));
      }
    }
  },
);
