/** Records the users that a stack has deployed, as rabbitmq_user_record.erl does. */
import { createHmac } from 'node:crypto';
import { Entry, findName, keyOf, toCanonicalJson } from './entries';
import { ApiCaller } from './management-api';
import { GlobalParameters } from './records';
import { listEntries, UserAccess } from './user-access';

const NOT_FOUND = 404;
const what = 'record the deployed users';

/** What the code has changed since a user was deployed. */
export type UserChange = 'new' | 'password' | 'declaration' | 'same';

/** The digests of a user. An earlier release has recorded only which objects it has. */
interface Digests {
  readonly objects: string;
  readonly values?: string;
  readonly password?: string;
}

interface StoredRecord {
  /** The digest of nothing, which identifies the key. */
  readonly key: string;
  readonly users: readonly (readonly [string, Digests])[];
}

/** The record of one stack. Its key is in the state, so a policymaker cannot test guesses against it. */
export class UserRecord {
  private readonly name: string;
  private readonly deployed: ReadonlyMap<string, Digests>;
  private stored: unknown;

  /** @param managed the objects that the stack has deployed before */
  public constructor(
    private readonly ask: ApiCaller,
    private readonly stack: { readonly owner: string; readonly recordKey: string },
    parameters: GlobalParameters,
    managed: readonly Entry[],
  ) {
    this.name = `cdktf_brokers_users_${stack.owner}`;
    this.stored = parameters.get(this.name);
    this.deployed = this.parse() ?? this.convert(managed);
  }

  /** Values that were not recorded count as unchanged. */
  public compare(access: UserAccess): UserChange {
    const [before, now] = [this.deployed.get(access.user.name), this.digestUser(access)];
    if (before === undefined) return 'new';
    const differs = (part: keyof Digests): boolean => (before[part] ?? now[part]) !== now[part];
    if (differs('password')) return 'password';
    return differs('objects') || differs('values') ? 'declaration' : 'same';
  }

  /**
   * Records the `applied` users as the code has them, and keeps the entries of `unchanged`. A user that an
   * import changes has no entry meanwhile. If the import fails and the code is reverted, it would look
   * changed by hand.
   */
  public async write(unchanged: readonly string[], applied: readonly UserAccess[]): Promise<void> {
    const names = new Set(unchanged);
    const users = new Map([...this.deployed].filter(([name]) => names.has(name)));
    for (const access of applied) users.set(access.user.name, this.digestUser(access));
    const value = JSON.stringify({ key: this.digest(''), users: [...users] } satisfies StoredRecord);
    if (value === this.stored) return;
    await this.ask({ what, method: 'PUT', path: ['global-parameters', this.name], body: { value } });
    this.stored = value;
  }

  public async remove(): Promise<void> {
    if (this.stored === undefined) return;
    await this.ask({ what, method: 'DELETE', path: ['global-parameters', this.name], passes: [NOT_FOUND] });
  }

  private parse(): ReadonlyMap<string, Digests> | undefined {
    try {
      const { key, users } = JSON.parse(this.stored as string) as StoredRecord;
      return key === this.digest('') ? new Map(users) : undefined;
    } catch {
      return undefined;
    }
  }

  private convert(managed: readonly Entry[]): ReadonlyMap<string, Digests> {
    const byUser = new Map<string, Entry[]>();
    for (const { path } of managed.filter(({ isRemoved }) => isRemoved !== true)) {
      const name = findName({ path }, 'user');
      if (name !== undefined) byUser.set(name, [...(byUser.get(name) ?? []), { path }]);
    }
    return new Map([...byUser].map(([name, entries]) => [name, { objects: this.digestObjects(entries) }]));
  }

  private digestUser(access: UserAccess): Required<Digests> {
    const { name, password, password_hash: hash, tags, limits } = access.user;
    const patterns = [...access.permissions, ...access.topics].map((each) => toCanonicalJson(each));
    return {
      objects: this.digestObjects(listEntries(access)),
      values: this.digest([[...tags].sort(), limits, patterns.sort()]),
      password: this.digest([name, password, hash]),
    };
  }

  private digestObjects(entries: readonly Entry[]): string {
    return this.digest(entries.map(keyOf).sort());
  }

  private digest(value: unknown): string {
    return createHmac('sha256', this.stack.recordKey)
      .update(toCanonicalJson(value))
      .digest('base64')
      .slice(0, 11);
  }
}
