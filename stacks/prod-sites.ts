import { ProdStack } from './prod';

/** @deprecated Use `ProdStack`, which also builds `sites`. */
export const ProdSitesStack = ProdStack;
