export { Definitions } from './definitions';
export type { ImportedDefinitions } from './imported-definitions';
export type { AddDefinitionsOptions, NameInVhost, WithoutOptions } from './options';
