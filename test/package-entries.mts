import { fileURLToPath } from 'node:url';

const LIB = fileURLToPath(new URL('../lib', import.meta.url));

/** Leads the package's entries to their sources. Otherwise a stack would load each class again from `dist`. */
export const PACKAGE_ENTRIES = [
  { find: /^cdktf-brokers(\/(?:alicloud|diagram|environments|extend))?$/, replacement: `${LIB}$1/index.ts` },
];
