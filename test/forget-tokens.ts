// Drops the tokens that the tests of a file have made. CDKTF keeps each token for ever, and with it the whole app.
// The files of a worker share CDKTF, so the heap would grow to gigabytes, and collecting it would take most of the time.
import { createRequire } from 'node:module';

type Tables = Record<'stringTokenMap' | 'numberTokenMap', Map<unknown, unknown>>;
const load = createRequire(__filename);
// CDKTF's modules import each other in a circle, which only resolves from its entry point.
load('cdktf');
const { TokenMap } = load('cdktf/lib/tokens/private/token-map') as {
  readonly TokenMap: { instance(): Tables };
};

beforeAll(() => {
  const { stringTokenMap, numberTokenMap } = TokenMap.instance();
  // A module may have made tokens while it was loaded, and later files use these.
  const sizes = [stringTokenMap, numberTokenMap].map((table) => [table, table.size] as const);
  return () => {
    for (const [table, size] of sizes) for (const key of [...table.keys()].slice(size)) table.delete(key);
  };
});
