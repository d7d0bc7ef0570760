import { problemsIn } from '../../core/model/options/problems';
import { assertNoPlaceholder } from '../../core/model/secrets/secret';
import { key } from '../declarations/declared-items';
import { DefinitionsBuilder } from '../declarations/definitions-builder';
import { exchangeReferences } from '../declarations/exchange-references';
import { isGenerated } from '../declarations/policy-entries';
import { DEFAULT_VHOST, resolveVhost } from '../declarations/vhost';
import { DeclarationOwner } from '../handles/handle';
import { RabbitMqPlugin } from '../service/plugins';
import { importPermission, importTopicPermission, importUser, importVhost } from './access';
import { Definitions, Entry, Section, SECTIONS } from './definitions';
import { Kind, ExclusionFilter } from './exclusion-filter';
import { useFieldNames } from './field-names';
import { tableOf, readStringField } from './fields';
import { FileSecrets } from './file-secrets';
import { Item } from './item';
import { KeptLifetimes } from './kept-lifetimes';
import { AddDefinitionsOptions } from './options';
import { importGlobalParameter, importParameter } from './parameter';
import { importPolicy } from './policy';
import { PreviousPolicies } from './previous-policies';
import { importQueue } from './queue';
import { Report } from './report';
import { importBinding, importExchange } from './routing';

/** How the items of one list of a file are named and imported. */
interface Rule {
  readonly noun: string;
  /** The field that names an item. @default 'name' */
  readonly field?: string;
  /** The member of `without` that leaves an item out. */
  readonly kind?: Kind;
  /** Whether items belong to no vhost. @default false */
  readonly isGlobal?: boolean;
  readonly take: (item: Item) => void;
}

/** Takes the items of one file in the order of `SECTIONS`, in which none refers to a later one. */
export class FileImport {
  public readonly report = new Report();
  public readonly lifetimes: KeptLifetimes;
  /** Vhost of the items that name none. */
  public readonly vhost: string;
  private readonly without: ExclusionFilter;
  private readonly secrets: FileSecrets;
  private readonly previous: PreviousPolicies;
  /** Ids of the items that the file has, by kind, vhost and name. */
  private readonly inFile = new Set<string>();

  public constructor(
    private readonly owner: DeclarationOwner,
    private readonly builder: DefinitionsBuilder,
    private readonly definitions: Definitions,
    private readonly options: AddDefinitionsOptions,
  ) {
    this.without = new ExclusionFilter(owner.brokers, options.without);
    this.secrets = new FileSecrets(owner.brokers, definitions);
    this.vhost = resolveVhost(owner.brokers, options.vhost);
    this.previous = PreviousPolicies.of(definitions, this.vhost, builder.host().version);
    this.lifetimes = new KeptLifetimes(builder, this.previous, this.report, options.classicToQuorum ?? true);
  }

  /** Declares the items. `report` then has the problems, the warnings and what was left out. */
  public run(): void {
    const rules = this.rules();
    const others = new Set(this.builder.imported);
    for (const section of SECTIONS) {
      const limits = section === 'parameters' ? this.vhostLimits() : [];
      for (const entry of [...this.definitions.entries(section), ...limits]) {
        const problems = this.take(rules[section], entry);
        this.report.problems.push(...problems.map((problem) => useFieldNames(problem, section, entry)));
      }
    }
    for (const section of this.definitions.unknownSections)
      this.report.lose(`list "${section}"`, 'no broker imports it');
    this.report.warnings.push(...this.without.warnings());
    if (this.report.problems.length > 0) return;
    this.lifetimes.keep();
    this.warnAboutExportedVhost();
    this.allowDanglingExchanges((item) => this.builder.imported.has(item) && !others.has(item));
  }

  /** Warns where the export of one vhost goes elsewhere, or into a vhost with another default type. */
  private warnAboutExportedVhost(): void {
    const { name, queueType } = this.definitions.exportedVhost;
    const { vhost } = this;
    if (typeof name === 'string' && name !== vhost && this.options.vhost === undefined) {
      this.report.warnings.push(
        `the export of vhost "${name}" goes into "/": to keep the name, call addVhost (vhosts in YAML) and pass it as the option vhost`,
      );
    }
    const type = this.builder.defaultQueueType(vhost) ?? 'classic';
    if (typeof queueType === 'string' && queueType !== 'undefined' && queueType !== type)
      this.report.lose(
        `default_queue_type ${queueType}`,
        `pass it to addVhost('${vhost}') as defaultQueueType (vhosts.NAME.defaultQueueType in YAML)`,
      );
  }

  /** Lets the items of this file refer to an exchange that was also missing on the old brokers, and warns. */
  private allowDanglingExchanges(isOwn: (item: object) => boolean): void {
    const { builder } = this;
    for (const { kind, name, vhost, item, exchange } of exchangeReferences(builder)) {
      if (!isOwn(item) || builder.hasExchange(vhost, exchange)) continue;
      if (this.inFile.has(key('exchanges', vhost, exchange))) continue;
      builder.dangling.add(item);
      this.report.warnings.push(
        `${kind} "${name}" in vhost "${vhost}" names the exchange "${exchange}", which is not in the file: ` +
          'messages for it are dropped until it exists',
      );
    }
  }

  private rules(): Readonly<Record<Section, Rule>> {
    const { classicToQuorum, links = [] } = this.options;
    const bindings = new Set<string>();
    const bindSecondArgument =
      <Extra>(take: (item: Item, extra: Extra) => void, extra: Extra) =>
      (item: Item) => {
        take(item, extra);
      };
    return {
      vhosts: { noun: 'vhost', kind: 'vhosts', isGlobal: true, take: importVhost },
      users: {
        noun: 'user',
        kind: 'users',
        isGlobal: true,
        take: bindSecondArgument(importUser, this.definitions.version),
      },
      permissions: { noun: 'permission of', field: 'user', take: importPermission },
      topic_permissions: { noun: 'topic permission of', field: 'user', take: importTopicPermission },
      global_parameters: {
        noun: 'global parameter',
        kind: 'globalParameters',
        isGlobal: true,
        take: importGlobalParameter,
      },
      parameters: { noun: 'parameter', kind: 'parameters', take: bindSecondArgument(importParameter, links) },
      policies: { noun: 'policy', kind: 'policies', take: importPolicy },
      exchanges: { noun: 'exchange', kind: 'exchanges', take: importExchange },
      queues: {
        noun: 'queue',
        kind: 'queues',
        take: bindSecondArgument(importQueue, { classicToQuorum, policies: this.previous }),
      },
      bindings: {
        noun: 'binding of',
        field: 'destination',
        take: bindSecondArgument(importBinding, bindings),
      },
    };
  }

  /** Declares one item, and returns its problems. */
  private take(rule: Rule, entry: Entry): readonly string[] {
    const { owner, builder, secrets, report, lifetimes } = this;
    const enable = (plugin: RabbitMqPlugin): void => {
      if (owner.addPlugin === undefined) builder.usePlugins([...builder.host().plugins, plugin]);
      else owner.addPlugin(plugin);
    };
    const { noun, field = 'name', kind, isGlobal = false } = rule;
    return problemsIn(() => {
      const name = readStringField(noun, entry, field);
      const vhost = isGlobal ? '' : readStringField(noun, entry, 'vhost', this.vhost);
      const source = field === 'destination' ? ` to ${JSON.stringify(entry['source'] ?? null)}` : '';
      const label = `${noun} ${JSON.stringify(name)}${source}${isGlobal ? '' : ` in vhost ${JSON.stringify(vhost)}`}`;
      const item = { entry, label, name, vhost, builder, secrets, report, lifetimes, enable };
      if (kind !== undefined) this.inFile.add(key(kind, vhost, name));
      const isNamed = kind !== undefined && this.without.has(kind, name, vhost);
      const reason = isNamed ? `without.${kind} names it` : this.findSkipReason(rule, item);
      if (reason !== undefined) {
        report.skip(label, reason);
        return;
      }
      assertNoPlaceholder(label, JSON.stringify(entry));
      rule.take(item);
    });
  }

  /** Returns the reason to skip an item that depends on a skipped one. */
  private findSkipReason(
    { field, kind: ownKind, isGlobal = false }: Rule,
    { entry, name, vhost }: Item,
  ): string | undefined {
    const { builder } = this;
    if ((ownKind === 'policies' || ownKind === 'parameters') && isGenerated(name))
      return 'the brokers generate it';
    const isGone = (kind: Kind, within: string, other: string, isDeclared: boolean): boolean =>
      !isDeclared && (this.without.has(kind, other, within) || this.inFile.has(key(kind, within, other)));
    const isExcludedDefault = vhost === DEFAULT_VHOST && this.without.has('vhosts', vhost, '');
    if (
      !isGlobal &&
      isGone(
        'vhosts',
        '',
        vhost,
        isExcludedDefault ? builder.hasVhostOptions(vhost) : builder.hasVhost(vhost),
      )
    )
      return 'its vhost is left out';
    if (field === 'user')
      return isGone('users', '', name, builder.users.has(name)) ? 'its user is left out' : undefined;
    if (field !== 'destination') return undefined;
    const toExchange = entry['destination_type'] === 'exchange';
    const exchanges = [readStringField('binding', entry, 'source'), ...(toExchange ? [name] : [])];
    if (exchanges.some((each) => isGone('exchanges', vhost, each, builder.hasExchange(vhost, each))))
      return 'its exchange is left out';
    // Exports do not have the exchanges of federation links, which are internal.
    if (exchanges.some((each) => each.startsWith('federation: ') && !builder.hasExchange(vhost, each)))
      return 'a federation link creates it';
    if (toExchange || builder.queue(vhost, name) !== undefined) return undefined;
    if (isGone('queues', vhost, name, false)) return 'its queue is left out';
    // Exports have the bindings of exclusive queues, but not the queues.
    const isExclusive = name.startsWith('amq.') || this.definitions.version !== undefined;
    return isExclusive
      ? 'its queue is not in the file, because exclusive queues are not exported'
      : undefined;
  }

  /** Creates parameters for limits that appear only in a vhost's entry, where a broker would ignore them. */
  private vhostLimits(): readonly Entry[] {
    const parameters = this.definitions
      .entries('parameters')
      .filter(({ component }) => component === 'vhost-limits');
    const limited = new Set(parameters.map(({ vhost }) => vhost));
    return this.definitions.entries('vhosts').flatMap((entry) => {
      const value = tableOf(this.owner.brokers, entry, 'limits');
      const isNeeded = Object.keys(value).length > 0 && !limited.has(entry['name']);
      return isNeeded ? [{ vhost: entry['name'], component: 'vhost-limits', name: 'limits', value }] : [];
    });
  }
}
