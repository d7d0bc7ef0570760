import { dirname } from 'node:path';

/** Root of the library, as source or compiled. The scripts of the nodes and the agents lie below it. */
export const LIBRARY_FOLDER = dirname(__dirname);
