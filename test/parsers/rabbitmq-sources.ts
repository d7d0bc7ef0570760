import { globSync } from 'node:fs';
import { basename } from 'node:path';
import { ROOT } from '../docs/repository';

/** The file names of all scripts and Erlang modules of a broker. */
export const RABBITMQ_SOURCES = globSync(['lib/rabbitmq/node/*', 'lib/migrations/node/rabbitmq*'], {
  cwd: ROOT,
}).map((path) => basename(path));
