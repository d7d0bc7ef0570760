// Drops the tokens that the tests of a file have created. CDKTF keeps each token forever, and with it the
// whole app. The test files of a worker share CDKTF, so the heap would grow to gigabytes and garbage
// collection would take most of the time.
import { createRequire } from 'node:module';

type Tables = Record<'stringTokenMap' | 'numberTokenMap', Map<unknown, unknown>>;
const load = createRequire(__filename);
// CDKTF's modules have circular imports, which resolve only when its entry point is loaded first.
load('cdktf');
const { TokenMap } = load('cdktf/lib/tokens/private/token-map') as {
  readonly TokenMap: { instance(): Tables };
};

beforeAll(() => {
  const { stringTokenMap, numberTokenMap } = TokenMap.instance();
  // A module may have created tokens while it was loaded, and later test files still use them.
  const sizes = [stringTokenMap, numberTokenMap].map((table) => [table, table.size] as const);
  return () => {
    for (const [table, size] of sizes) for (const key of [...table.keys()].slice(size)) table.delete(key);
  };
});
