import { resolve } from 'node:path';
import { ValidationError } from '../../core/model/errors';
import { LIMITS } from '../../core/model/input-limits';
import { kindOf, OBJECT, REQUIRED_TEXT } from '../../core/model/options/option-kinds';
import { assertKind } from '../../core/model/options/options';
import { isUnresolved } from '../../core/model/options/unresolved';
import { readJsonFile } from '../../core/model/text/json-file';
import { JsonValue } from '../config/definitions';

/** An object of a definitions file. */
export type Entry = Readonly<Record<string, JsonValue | undefined>>;

/** The lists of a definitions file. */
export const SECTIONS = [
  'vhosts',
  'users',
  'permissions',
  'topic_permissions',
  'global_parameters',
  'parameters',
  'policies',
  'exchanges',
  'queues',
  'bindings',
] as const;

export type Section = (typeof SECTIONS)[number];

/** A definitions file, as `rabbitmqctl export_definitions` or the management UI writes it. */
export class Definitions {
  /**
   * Reads a file in UTF-8, of up to 50 MB. A file with passwords or hashes must stay at its path,
   * since Terraform reads those at every plan, apply and destroy.
   * @param path absolute, or relative to the working directory
   * @throws ValidationError for a file that cannot be read, is not JSON or has no definitions
   */
  public static fromFile(path: string): Definitions {
    assertKind('Definitions.fromFile', 'path', REQUIRED_TEXT, path);
    if (isUnresolved(path)) {
      throw new ValidationError(
        'Definitions.fromFile',
        'path must be known at synth, got a Terraform expression: pass a literal string',
      );
    }
    const content = readJsonFile(path, LIMITS.definitionsBytes);
    return new Definitions(resolve(path), validateDefinitionsFile(path, content));
  }

  // Private to JavaScript, so that printing this object prints no secret.
  readonly #content: Entry;

  private constructor(
    /** Absolute path of the file. */
    public readonly path: string,
    content: Entry,
  ) {
    this.#content = content;
  }

  /** Release of RabbitMQ that wrote the file, if it says so. */
  public get version(): string | undefined {
    const version = this.#content['rabbitmq_version'] ?? this.#content['rabbit_version'];
    return typeof version === 'string' ? version : undefined;
  }

  /** Name and default queue type of the vhost whose export this is, if it says so. @internal */
  public get exportedVhost(): {
    readonly name: JsonValue | undefined;
    readonly queueType: JsonValue | undefined;
  } {
    const { metadata, original_vhost_name: name } = this.#content;
    return {
      name,
      queueType: OBJECT.matches(metadata) ? (metadata as Entry)['default_queue_type'] : undefined,
    };
  }

  /** Names of the file's lists that no broker imports. @internal */
  public get unknownSections(): readonly string[] {
    const isUnknown = ([name, value]: [string, unknown]): boolean =>
      Array.isArray(value) && value.length > 0 && !SECTIONS.some((known) => known === name);
    return Object.entries(this.#content)
      .filter(isUnknown)
      .map(([name]) => name);
  }

  /** Returns the objects of one list as the file has them, with their secrets. @internal */
  public entries(section: Section): readonly Entry[] {
    return (this.#content[section] ?? []) as readonly Entry[];
  }
}

function validateDefinitionsFile(path: string, content: unknown): Entry {
  const file = (OBJECT.matches(content) ? content : {}) as Entry;
  const sections = SECTIONS.filter((section) => file[section] !== undefined && file[section] !== null);
  if (sections.length === 0) {
    throw new ValidationError(
      path,
      'the file must have lists such as "users" or "queues", got none: write it with rabbitmqctl export_definitions',
    );
  }
  for (const section of sections) {
    const list = file[section];
    if (Array.isArray(list) && list.every(OBJECT.matches)) continue;
    const got = Array.isArray(list) ? 'a list with other values' : kindOf(list);
    throw new ValidationError(
      path,
      `${section} must be a list of objects, got ${got}: export the file again`,
    );
  }
  return file;
}
