import { ScratchRepository } from './scratch-repository';
import { loadSuites, TestFile, testFiles } from './test-files';

interface Affected {
  readonly affectedBy: (
    files: readonly TestFile[],
    changed: readonly string[],
    root: string,
  ) => Map<TestFile, string[]>;
}

/** Has names of the real table, and `unnamed`. The contract is in CI. */
const FILES = {
  'test/seconds.json': '{}',
  'test/e2e/contract.test.ts': "import './support/deployment'; import './contract/rows';",
  'test/e2e/contract/rows.ts': '',
  'test/e2e/kafka/kafka.test.ts': "import './clients'; import '../support/deployment'; deploy('brokers');",
  'test/e2e/kafka/clients.ts': "import '../../docs/repository'; import './kafka.test';",
  'test/e2e/kafka/machines.test.ts': '',
  'test/e2e/apps/brokers.ts': "import '../../../examples/orders';",
  'test/e2e/operations.test.ts': "start('dist/test/e2e/environments-app.js');",
  'test/e2e/environments-app.ts': '',
  'test/e2e/valkey/valkey.test.ts': "import '../support/deployment';",
  'test/e2e/support/deployment.ts': '',
  'test/e2e/unnamed.test.ts': '',
  'test/docs/repository.ts': '',
  'test/kafka/fixture.ts': '',
  'examples/orders/index.ts': '',
};
const ALL = ['kafka/kafka', 'kafka/machines', 'operations', 'unnamed', 'valkey/valkey'];

async function causesOf(...changed: readonly string[]): Promise<Record<string, string[]>> {
  const { root } = new ScratchRepository(FILES);
  const { affectedBy } = await loadSuites<Affected>('affected');
  const affected = [...affectedBy(await testFiles(root), changed, root)];
  return Object.fromEntries(
    affected.map(([{ path }, causes]) => [path.replace(/^test\/e2e\/|\.test\.ts$/g, ''), causes]),
  );
}

describe('a change', () => {
  it.each<[string, string, string[]]>([
    ['the core', 'lib/core/secret.ts', ALL],
    ['an unknown path', 'lib/pulsar/cluster.ts', ALL],
    ['a folder whose name begins like a known one', 'lib/kafka-connect/worker.ts', ALL],
    ['the lockfile', 'package-lock.json', ALL],
    ['what the configuration loads', 'test/property-seed.ts', ALL],
    ['a product', 'lib/kafka/cluster.ts', ['kafka/kafka', 'kafka/machines', 'unnamed']],
    ['an image', 'images/valkey/Dockerfile', ['unnamed', 'valkey/valkey']],
    ['a platform', 'lib/alicloud/network.ts', ['kafka/machines', 'operations', 'unnamed']],
    ['a test', 'test/e2e/kafka/machines.test.ts', ['kafka/machines']],
    ['test support', 'test/e2e/support/deployment.ts', ['kafka/kafka', 'valkey/valkey']],
    ['what test support imports', 'test/docs/repository.ts', ['kafka/kafka']],
    ['an app that is started by name', 'test/e2e/apps/brokers.ts', ['kafka/kafka']],
    ['an app that is started by path', 'test/e2e/environments-app.ts', ['operations']],
    ['an example that an app imports', 'examples/orders/index.ts', ['kafka/kafka']],
    [
      'a file that no test names',
      'test/e2e/kafka/client-image/Dockerfile',
      ['kafka/kafka', 'kafka/machines'],
    ],
    ['a deleted app', 'test/e2e/gone-app.ts', ALL],
    ['a page that a test follows', 'docs/operations.md', ['operations']],
    ['another page', 'simulator/README.md', []],
    ['a file of CI', 'test/e2e/contract.test.ts', []],
    ['support of CI alone', 'test/e2e/contract/rows.ts', []],
    ['a unit test', 'test/kafka/cluster.test.ts', []],
    ['support of unit tests', 'test/kafka/fixture.ts', []],
    ['a golden file', 'test/golden/kafka/server.properties', []],
  ])('of %s, %s, affects %j', async (_, path, expected) => {
    expect(Object.keys(await causesOf(path)).sort()).toEqual(expected);
  });

  it('of several paths names those that affect each file', async () => {
    expect(await causesOf('lib/docker/a.ts', 'lib/valkey/b.ts', 'README.md')).toEqual({
      'kafka/kafka': ['lib/docker/a.ts'],
      'valkey/valkey': ['lib/docker/a.ts', 'lib/valkey/b.ts'],
      unnamed: ['lib/docker/a.ts', 'lib/valkey/b.ts'],
    });
  });
});
