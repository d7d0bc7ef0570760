import { ParameterDefinition } from './config/definitions';
import { StaticShovelConfig } from './config/static-shovels';
import { FileSpec } from '../core/model/service';
import { NamedSecret } from '../core/model/secret';

/** Parameters, files and secrets that links add to the nodes of a group. */
export interface NodeAdditions {
  /** Settings of plugins. */
  readonly parameters: readonly ParameterDefinition[];
  readonly staticShovels: readonly StaticShovelConfig[];
  readonly files: readonly FileSpec[];
  readonly secrets: readonly NamedSecret[];
}

export const NOTHING: NodeAdditions = { parameters: [], staticShovels: [], files: [], secrets: [] };
