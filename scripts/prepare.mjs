// npm runs this after each install in a checkout. In package.json it is `postprepare`, because npm shows a
// warning when a package with a `prepare` script is installed.
import { execFileSync } from 'node:child_process';
import { writeOptionLists } from './option-lists.mjs';

// npm sets this variable when it installs from a git URL. It packs its clone as it is, so compile it here.
if (process.env._PACOTE_NO_PREPARE_ !== undefined) {
  execFileSync(process.execPath, ['scripts/build.mjs', '--package'], { stdio: 'inherit' });
} else {
  // Editors, lint and unit tests read the sources, which import these lists.
  writeOptionLists('lib');
}
