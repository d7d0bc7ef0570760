// npm runs this after each install in a checkout. In package.json it is `postprepare`, since npm warns
// whoever installs a package with a script called `prepare`.
import { writeOptionLists } from './option-lists.mjs';

// Editors, lint and unit tests read the sources, which import these lists.
writeOptionLists('lib');
// npm sets this variable in its clone of a git URL. It packs that clone as it is, so it is compiled here.
if (process.env._PACOTE_NO_PREPARE_ !== undefined) await import('./build.mjs');
