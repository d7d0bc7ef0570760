import { ScriptSpec } from '../../core/model/hosts/service';
import { sourceOf } from '../../core/node/script';

const MAIN = 'kafka-checked-mirror.java';
const PARTS = ['comparison', 'progress', 'side', 'topics'].map((name) => `kafka-mirror-${name}.java`);
const IMPORT = /^import .*\n/gm;

/** Joins the sources of the mirror's program, because a user's image with Java 21 launches only one file. */
export function renderMirrorProgram(): ScriptSpec {
  const sources = [MAIN, ...PARTS].map(sourceOf).join('');
  return { name: MAIN, text: [...new Set(sources.match(IMPORT)), sources.replace(IMPORT, '')].join('') };
}
