/** Keeps a list on the brokers of what a stack has declared there, and removes what has left the code. */
import { isDeepStrictEqual } from 'node:util';
import { RemovalOptions } from '../../core/model/removal-policy';
import { BindingDefinition, DefinitionsDocument, DefinitionValues } from '../config/definitions';
import { Ask } from './management-api';

/** Has the entries of each state. `BROKER_PARAMETERS` reserves the name. */
const PARAMETER = ['global-parameters', 'cdktf_brokers_managed'];
const [UNAUTHORISED, NOT_FOUND, NOT_ALLOWED] = [401, 404, 405];

/** Something that a deploy has declared. */
export interface Entry {
  /** Where the management API has it. */
  readonly path: readonly string[];
  /** Tells a binding from the others at `path`. */
  readonly binding?: Pick<BindingDefinition, 'routing_key' | 'arguments'>;
  /** Whether it stays when it leaves the code. @default false */
  readonly stays?: boolean;
}

type Ledgers = Readonly<Record<string, readonly Entry[] | undefined>>;

/** Lists the entries of `document` in the order in which they can be removed. */
export function entriesOf(document: DefinitionsDocument): readonly Entry[] {
  const { parameters = [], topic_permissions: topics = [], global_parameters: globals = [] } = document;
  const holding = ({ removalPolicy }: RemovalOptions, ...path: string[]): Entry => ({
    path,
    stays: removalPolicy !== 'delete',
  });
  return [
    ...document.bindings.map(({ vhost, source, destination, destination_type: type, ...binding }) => ({
      path: ['bindings', vhost, 'e', source, type.charAt(0), destination],
      binding,
    })),
    ...[
      ...parameters.map(({ component, vhost, name }) => ['parameters', component, vhost, name]),
      ...globals.map(({ name }) => ['global-parameters', name]),
      ...document.policies.map(({ vhost, name }) => ['policies', vhost, name]),
      ...topics.map(({ vhost, user, exchange }) => ['topic-permissions', vhost, user, exchange]),
      ...document.permissions.map(({ vhost, user }) => ['permissions', vhost, user]),
      ...document.users.map(({ name }) => ['users', name]),
    ].map((path) => ({ path })),
    ...document.queues.map((queue) => holding(queue, 'queues', queue.vhost, queue.name)),
    ...document.exchanges.map((exchange) => holding(exchange, 'exchanges', exchange.vhost, exchange.name)),
    ...document.vhosts.map((vhost) => holding(vhost, 'vhosts', vhost.name)),
  ];
}

/** The entries of one state on the brokers. */
export class Ledger {
  private constructor(
    private readonly ask: Ask,
    private readonly owner: string,
    private readonly declared: readonly Entry[],
    /** What has left the code. */
    public readonly left: readonly Entry[],
  ) {}

  /**
   * Reads the ledger. Returns nothing where the user may not.
   * @param user logs in to the API, and keeps its account and its rights
   */
  public static async of(
    ask: Ask,
    { owner, user }: { readonly owner: string; readonly user: string },
    document: DefinitionsDocument,
  ): Promise<Ledger | undefined> {
    const what = 'list the global parameters';
    if (
      (await ask({ what, method: 'GET', path: PARAMETER.slice(0, 1), passes: [UNAUTHORISED] })) === undefined
    )
      return undefined;
    const declared = entriesOf(document);
    const staying = new Set(declared.map(keyOf));
    const left = ((await stored(ask))[owner] ?? []).filter(
      (entry) => !staying.has(keyOf(entry)) && userOf(entry) !== user,
    );
    return new Ledger(ask, owner, declared, left);
  }

  /** Enters the declarations before they are made, so that a deploy that is killed forgets none. */
  public open(): Promise<void> {
    return this.write([...this.left, ...this.declared]);
  }

  /** Removes what has left, and returns a line for each. */
  public async close(): Promise<readonly string[]> {
    for (const entry of this.left) if (entry.stays !== true) await this.remove(entry);
    await this.write(this.declared);
    return this.left.map(({ path, stays }) =>
      stays === true
        ? `${labelOf(path)} has left the code, and stays: ` +
          "to delete it, deploy it with removalPolicy: 'delete', and remove it again"
        : `removed ${labelOf(path)}`,
    );
  }

  private async remove(entry: Entry): Promise<void> {
    const call = { what: `remove ${labelOf(entry.path)}`, method: 'DELETE', passes: [NOT_FOUND] } as const;
    const keys = entry.binding === undefined ? [[]] : await this.keysOf(entry);
    for (const key of keys) await this.ask({ ...call, path: [...entry.path, ...key] });
    const user = userOf(entry);
    // A consumer is never asked for its rights again.
    if (user !== undefined && entry.path[0] !== 'topic-permissions')
      await this.ask({ ...call, path: ['connections', 'username', user], passes: [NOT_FOUND, NOT_ALLOWED] });
  }

  /** Asks for the keys under which the API has a binding. */
  private async keysOf({ path, binding }: Entry): Promise<readonly (readonly string[])[]> {
    const found = await this.ask({ what: `list ${labelOf(path)}`, method: 'GET', path, passes: [NOT_FOUND] });
    return ((found ?? []) as readonly LiveBinding[])
      .filter(({ routing_key, arguments: values }) =>
        isDeepStrictEqual({ routing_key, arguments: values }, binding),
      )
      .map(({ properties_key: key }) => [key]);
  }

  private async write(entries: readonly Entry[]): Promise<void> {
    const all = await stored(this.ask);
    if (isDeepStrictEqual(all[this.owner] ?? [], entries)) return;
    // A text keeps the broker from changing empty objects and lists into each other.
    const body = { value: JSON.stringify({ ...all, [this.owner]: entries }) };
    await this.ask({ what: 'note the declarations', method: 'PUT', path: PARAMETER, body });
  }
}

interface LiveBinding {
  readonly routing_key: string;
  readonly arguments: DefinitionValues;
  readonly properties_key: string;
}

async function stored(ask: Ask): Promise<Ledgers> {
  const call = { what: 'read the former declarations', method: 'GET', path: PARAMETER } as const;
  const answer = (await ask({ ...call, passes: [NOT_FOUND] })) as { readonly value: string } | undefined;
  return JSON.parse(answer?.value ?? '{}') as Ledgers;
}

function keyOf({ path, binding }: Entry): string {
  return JSON.stringify([path, binding]);
}

function userOf({ path: [kind, ...names] }: Entry): string | undefined {
  return kind === 'users' ? names[0] : kind?.endsWith('permissions') === true ? names[1] : undefined;
}

function labelOf([kind = '', ...names]: readonly string[]): string {
  const singular = kind.replace(/ies$/, 'y').replace(/s$/, '').replace('-', ' ');
  return `${singular} ${names.map((name) => JSON.stringify(name)).join(' ')}`;
}
