import { ScriptSpec } from '../../core/model/hosts/service';
import { listScripts } from '../../core/node/archive';

/** Its name sorts before those of the other sources, so its class comes first. */
const MAIN = 'kafka-checked-mirror.java';
const IMPORT = /^import .*\n/gm;

/** Joins the sources of the mirror's program, because a user's image with Java 21 launches only one file. */
export function listMirrorScripts(): readonly ScriptSpec[] {
  const { java = [], other = [] } = Object.groupBy(listScripts('kafka/mirror'), ({ name }) =>
    name.endsWith('.java') ? 'java' : 'other',
  );
  const sources = java.map(({ text }) => text).join('');
  const text = [...new Set(sources.match(IMPORT)), sources.replace(IMPORT, '')].join('');
  return [...other, { name: MAIN, text }];
}
