// `npm run site`: builds the manual and the API reference as one static site with search.
import { readArguments } from './setup/arguments.mjs';
import { runMain, say } from './setup/report.mjs';
import { setUp } from './setup/setup.mjs';

const SITE = 'site';
const HELP = `Usage: npm run site [-- OPTION]

Writes the manual, its translations and the API reference to ${SITE}/index.html, with one search for all of them.
The site needs no server.

  --help   print this

Exit code: 0 done, 1 failed, 2 wrong usage.`;

readArguments(HELP, {});
await runMain(async () => {
  await setUp({ engine: false });
  // TypeDoc exists only after the set-up.
  const { buildSite } = await import('./site/build.mjs');
  await buildSite(SITE);
  say(`wrote ${SITE}/index.html`);
  return 0;
});
