/** Records on the brokers which objects a stack manages, and removes what was removed from the code. */
import { isDeepStrictEqual } from 'node:util';
import { RemovalOptions } from '../../core/model/removal-policy';
import { BindingDefinition, DefinitionsDocument, DefinitionValues } from '../config/definitions';
import { Ask } from './management-api';

/** Holds the entries of each Terraform state. `BROKER_PARAMETERS` reserves the name. */
const PARAMETER = ['global-parameters', 'cdktf_brokers_managed'];
const [UNAUTHORISED, NOT_FOUND, NOT_ALLOWED] = [401, 404, 405];

/** Something that a deploy has declared. */
export interface Entry {
  /** Where the management API has it. */
  readonly path: readonly string[];
  /** Distinguishes a binding from the others at `path`. */
  readonly binding?: Pick<BindingDefinition, 'routing_key' | 'arguments'>;
  /** Whether it stays when it is removed from the code. @default false */
  readonly stays?: boolean;
}

type EntriesByOwner = Readonly<Record<string, readonly Entry[] | undefined>>;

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
export class ManagedObjects {
  private constructor(
    private readonly ask: Ask,
    private readonly owner: string,
    private readonly declared: readonly Entry[],
    /** What was removed from the code. */
    public readonly removed: readonly Entry[],
  ) {}

  /**
   * Reads the record. Returns undefined if the user is not allowed to.
   * @param user the API user, whose account and permissions are never removed
   */
  public static async of(
    ask: Ask,
    { owner, user }: { readonly owner: string; readonly user: string },
    document: DefinitionsDocument,
  ): Promise<ManagedObjects | undefined> {
    const what = 'list the global parameters';
    if (
      (await ask({ what, method: 'GET', path: PARAMETER.slice(0, 1), passes: [UNAUTHORISED] })) === undefined
    )
      return undefined;
    const declared = entriesOf(document);
    const staying = new Set(declared.map(keyOf));
    const removed = ((await stored(ask))[owner] ?? []).filter(
      (entry) => !staying.has(keyOf(entry)) && userOf(entry) !== user,
    );
    return new ManagedObjects(ask, owner, declared, removed);
  }

  /** Records objects before they are created, so that an interrupted deploy loses track of none. */
  public open(): Promise<void> {
    return this.write([...this.removed, ...this.declared]);
  }

  /** Deletes the objects that were removed from the code, and returns a line for each. */
  public async close(): Promise<readonly string[]> {
    for (const entry of this.removed) if (entry.stays !== true) await this.remove(entry);
    await this.write(this.declared);
    return this.removed.map(({ path, stays }) =>
      stays === true
        ? `${labelOf(path)} was removed from the code, but is kept: ` +
          "to delete it, deploy it with removalPolicy: 'delete', and remove it again"
        : `removed ${labelOf(path)}`,
    );
  }

  private async remove(entry: Entry): Promise<void> {
    const call = { what: `remove ${labelOf(entry.path)}`, method: 'DELETE', passes: [NOT_FOUND] } as const;
    const keys = entry.binding === undefined ? [[]] : await this.keysOf(entry);
    for (const key of keys) await this.ask({ ...call, path: [...entry.path, ...key] });
    const user = userOf(entry);
    // RabbitMQ does not recheck the permissions of a running consumer.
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
    // Stored as a string, because the broker confuses empty objects with empty lists.
    const body = { value: JSON.stringify({ ...all, [this.owner]: entries }) };
    await this.ask({ what: 'record the declarations', method: 'PUT', path: PARAMETER, body });
  }
}

interface LiveBinding {
  readonly routing_key: string;
  readonly arguments: DefinitionValues;
  readonly properties_key: string;
}

async function stored(ask: Ask): Promise<EntriesByOwner> {
  const call = { what: 'read the previous declarations', method: 'GET', path: PARAMETER } as const;
  const answer = (await ask({ ...call, passes: [NOT_FOUND] })) as { readonly value: string } | undefined;
  return JSON.parse(answer?.value ?? '{}') as EntriesByOwner;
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
