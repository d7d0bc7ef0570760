import { dirname } from 'node:path';

/**
 * The folder of the library, under which lie the scripts of the nodes and the agents. Only this file asks where it is, since its bundle
 * lies in its own folder (docs/decisions/0012-modules-in-bundles.md).
 */
export const LIBRARY_FOLDER = dirname(__dirname);
