import { basename, dirname } from 'node:path';

/** Root of the library, as source or compiled. It contains the host scripts and the agents. */
export const LIBRARY_FOLDER = dirname(__dirname);

const ABOVE = dirname(LIBRARY_FOLDER);
/** Root of the package or the checkout. It contains the images' recipes and the manual. */
export const PACKAGE_FOLDER = basename(ABOVE) === 'dist' ? dirname(ABOVE) : ABOVE;
