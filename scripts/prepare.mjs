// npm runs this after each install in a checkout. In package.json it is `postprepare`, because npm shows a
// warning when a package with a `prepare` script is installed.
import { writeOptionLists } from './option-lists.mjs';

// Editors, lint and unit tests read the sources, which import these lists.
writeOptionLists('lib');
// npm sets this variable when it installs from a git URL. It packs its clone as it is, so compile it here.
if (process.env._PACOTE_NO_PREPARE_ !== undefined) await import('./build.mjs');
