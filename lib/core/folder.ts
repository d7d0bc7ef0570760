import { dirname } from 'node:path';

/** Root of the library, as source or compiled. It contains the host scripts and the agents. */
export const LIBRARY_FOLDER = dirname(__dirname);
