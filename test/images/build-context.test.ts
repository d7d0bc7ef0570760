import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { seriesMismatch, writeContext } from '../../lib/images/build-context';
import { BuildSpec } from '../../lib/images/build-spec';
import { buildSpecFor, RECIPES_FOLDER } from '../../lib/images/recipes';
import { run } from '../../scripts/command';

const root = mkdtempSync(join(tmpdir(), 'context-'));
const CHECK = join(RECIPES_FOLDER, 'check-series.sh');
const ALL = readdirSync(RECIPES_FOLDER)
  .filter((name) => !name.includes('.'))
  .flatMap((kind) =>
    Object.keys(JSON.parse(readFileSync(join(RECIPES_FOLDER, kind, 'series.json'), 'utf8')) as object).map(
      (version) => [kind, version] as const,
    ),
  );

function contextOf(order: BuildSpec, debian: string): (file: string) => string {
  const [folder, authorities] = [mkdtempSync(join(root, 'build-')), join(root, 'company.crt')];
  writeFileSync(authorities, 'company CA');
  writeContext(folder, order, { recipes: RECIPES_FOLDER, mirrors: { debian }, authorities });
  return (file) => readFileSync(join(folder, file), 'utf8');
}

afterAll(() => {
  rmSync(root, { recursive: true });
});

describe.each(ALL)('the build of %s %s', (kind, version) => {
  const order = buildSpecFor('test', { kind, version });

  it('ends with the check of its series', () => {
    const dockerfile = contextOf(order, 'http://example.com/debian')('Dockerfile');
    expect(dockerfile.endsWith(`,"sh","${kind}","${version}"]\n`)).toBe(true);
    expect(dockerfile).not.toContain('mirror-authorities');
    const pinned = order.programs?.['VICTORIA_METRICS']?.includes(`:v${version}.`);
    expect(pinned ?? readFileSync(CHECK, 'utf8').includes(`  ${kind}) version=`)).toBe(true);
  });

  it('trusts an https:// mirror before it runs apt', () => {
    const read = contextOf(order, 'https://example.com/debian');
    expect(read('Dockerfile').split('apt-get')[0]).toContain(
      'COPY 99mirror-authorities /etc/apt/apt.conf.d/',
    );
    expect(read('mirror-authorities.crt')).toBe(`${rootCertificates.join('\n')}\ncompany CA\n`);
  });
});

describe('the check of the series', () => {
  it.each([
    ['9.1', undefined],
    ['9.1.2+dfsg1', undefined],
    ['9.10.0', 'expected valkey 9.1, got version 9.10.0'],
    ['9.2.0~rc1', 'expected valkey 9.1, got version 9.2.0~rc1'],
    ['19.1.0', 'expected valkey 9.1, got version 19.1.0'],
  ])('judges package version %s for Valkey 9.1: %s', async (version, mismatch) => {
    mkdirSync(join(root, 'bin'), { recursive: true });
    writeFileSync(join(root, 'bin/dpkg-query'), `#!/bin/sh\nprintf %s '${version}'\n`, { mode: 0o755 });
    const { code, output } = await run('/bin/sh', [CHECK, 'valkey', '9.1'], {
      env: { PATH: join(root, 'bin') },
    });
    // A build log also contains the text of the script.
    const log = `${readFileSync(CHECK, 'utf8')}#9 0.2 ${output}`;
    const order = buildSpecFor('test', { kind: 'valkey', version: '9.1' });
    expect([code, seriesMismatch(order, log)]).toEqual([mismatch === undefined ? 0 : 1, mismatch]);
  });
});
