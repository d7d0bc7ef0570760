import { isUnresolved } from '../../core/model/options/unresolved';
import { NamedSecret } from '../../core/model/secrets/secret';
import {
  DefinitionsDocument,
  GlobalParameterDefinition,
  JsonValue,
  ParameterDefinition,
  PolicyDefinition,
} from '../config/definitions';
import { add, key } from './declared-items';
import { globalParameterDefinition } from './global-parameter';
import { patternMatches } from './pattern';
import { ShovelledQueue } from './shovel-wait';

interface ImportedParameter {
  readonly parameter: ParameterDefinition;
  /** Empty except for shovels. */
  readonly queues: readonly ShovelledQueue[];
}

/** Collects global parameters, runtime parameters other than declared links, and the secrets within both. */
export class Parameters {
  private readonly globals = new Map<string, GlobalParameterDefinition>();
  private readonly imported = new Map<string, ImportedParameter>();
  private readonly named: NamedSecret[] = [];

  public constructor(private readonly subjectOf: (kind: string, name: string) => string) {}

  /** Adds a global parameter. @throws ValidationError for a bad name or value, or a repeat */
  public addGlobal(name: string, value: JsonValue): void {
    this.keepGlobal(globalParameterDefinition(this.subjectOf('global parameter', name), name, value), []);
  }

  /** Adds a checked global parameter, with the secrets of its placeholders. */
  public keepGlobal(parameter: GlobalParameterDefinition, secrets: readonly NamedSecret[]): void {
    add(this.subjectOf('global parameter', parameter.name), this.globals, parameter.name, parameter);
    this.named.push(...secrets);
  }

  /** Adds a checked runtime parameter, with the secrets of its placeholders and the queues of a shovel. */
  public keep(
    parameter: ParameterDefinition,
    secrets: readonly NamedSecret[],
    queues: readonly ShovelledQueue[] = [],
  ): void {
    this.addTo(this.imported, parameter, { parameter, queues });
    this.named.push(...secrets);
  }

  /** Returns whether an upstream or a set here matches the federation key of `policy`. */
  public hasUpstreamOf({ vhost, definition }: PolicyDefinition): boolean {
    const { 'federation-upstream': upstream, 'federation-upstream-set': set } = definition;
    const pattern = definition['federation-upstream-pattern'];
    const matches = (name: string): boolean =>
      typeof pattern === 'string' && !isUnresolved(pattern) && patternMatches(pattern, name);
    return this.list()
      .filter((parameter) => parameter.vhost === vhost)
      .some(({ component, name }) =>
        component === 'federation-upstream'
          ? name === upstream || set === 'all' || matches(name)
          : component === 'federation-upstream-set' && name === set,
      );
  }

  /** Lists the limits of vhosts, the operator policies, and the runtime parameters of imported files. */
  public list(): readonly ParameterDefinition[] {
    return [...this.imported.values()].map(({ parameter }) => parameter);
  }

  public secrets(): readonly NamedSecret[] {
    return [...this.named];
  }

  /**
   * Returns the lists of parameters that are not empty.
   * @param links parameters of the declared shovels and upstreams
   * @param waitFor gives more settings to an imported shovel for each of its queues
   * @throws ValidationError for a link with the name of an imported one
   */
  public toDocument(
    links: readonly ParameterDefinition[],
    waitFor: (queue: ShovelledQueue) => object,
  ): Pick<DefinitionsDocument, 'parameters' | 'global_parameters'> {
    const all = new Map<string, ParameterDefinition>();
    for (const [id, { parameter, queues }] of this.imported) {
      const value = queues.reduce((its, queue) => Object.assign({}, its, waitFor(queue)), parameter.value);
      all.set(id, { ...parameter, value });
    }
    for (const link of links) this.addTo(all, link, link);
    return {
      ...(all.size === 0 ? {} : { parameters: [...all.values()] }),
      ...(this.globals.size === 0 ? {} : { global_parameters: [...this.globals.values()] }),
    };
  }

  private addTo<T>(items: Map<string, T>, { vhost, component, name }: ParameterDefinition, item: T): void {
    add(this.subjectOf(component, name), items, key(vhost, component, name), item);
  }
}
