import { Fn, Lazy, TerraformLocal, TerraformStack, Token } from 'cdktf';
import { Construct } from 'constructs';
import { NamedSecret, secretPlaceholder } from '../../core/model/secrets/secret';
import { secretNameOf } from '../../core/model/secrets/secret-name';
import { Secret } from '../../core/secret';
import { terraformLiteral } from '../../core/terraform/expressions/text';
import { pathFromStack } from '../../core/terraform/synth/project-path';
import { JsonValue } from '../config/definitions';
import { userSecretName } from '../declarations/user';
import { Definitions, Entry } from './definitions';

/** A URI with a password before its host, or with that of a key in its query. */
const URI_WITH_PASSWORD = /^\s*[\w+.-]+:\/\/(?:[^:]*:.*@|.*password=)/is;
const SECRET_SETTING = /password|passphrase|secret|token/i;

/** The local values through which Terraform reads a file. */
interface Locals {
  readonly file: string;
  readonly users: string;
  readonly secrets: TerraformLocal;
}

/**
 * Lets Terraform read the secrets of a definitions file. Synth writes only the location of each secret.
 * Secrets are found by names, so a file that is reordered after synth cannot mix up passwords.
 */
export class FileSecrets {
  private readonly expressions: Record<string, string> = {};
  private made: Locals | undefined;

  public constructor(
    private readonly scope: Construct,
    private readonly definitions: Definitions,
  ) {}

  /** Refers to the password or the hash of a user. */
  public ofUser(name: string, field: 'password' | 'password_hash'): Secret {
    return this.secret(userSecretName(name), `${this.locals().users}[${terraformLiteral(name)}][0].${field}`);
  }

  /** Returns the value of a parameter with placeholders for its secret strings, and those secrets. */
  public ofParameter(
    section: 'parameters' | 'global_parameters',
    entry: Entry,
    vhost = '',
  ): { readonly value: JsonValue; readonly secrets: readonly NamedSecret[] } {
    const secrets: NamedSecret[] = [];
    // `setting` is the key of `value`. Some releases write an object as a list of pairs.
    const hideSecrets = (
      value: JsonValue,
      path: readonly (string | number)[],
      setting: unknown,
    ): JsonValue => {
      if (Array.isArray(value)) {
        const list = value as readonly JsonValue[];
        const isPair = list.length === 2 && namesSecret(list[0]);
        return list.map((each, index) =>
          hideSecrets(each, [...path, index], isPair && index === 1 ? list[0] : setting),
        );
      }
      if (typeof value === 'object' && value !== null)
        return Object.fromEntries(
          Object.entries(value).map(([name, each]) => [name, hideSecrets(each, [...path, name], name)]),
        );
      if (typeof value !== 'string' || value.trim() === '') return value;
      if (!URI_WITH_PASSWORD.test(value) && !namesSecret(setting)) return value;
      const name = secretNameOf(
        'parameter',
        JSON.stringify([entry['component'], entry['name'], vhost, ...path]),
      );
      const steps = path.map((step) => `[${typeof step === 'number' ? step : terraformLiteral(step)}]`);
      secrets.push({ name, secret: this.secret(name, `${this.valueOf(section, entry)}${steps.join('')}`) });
      return secretPlaceholder(name, 'json');
    };
    return { value: hideSecrets(entry['value'] ?? null, [], entry['name']), secrets };
  }

  private valueOf(section: string, entry: Entry): string {
    const conditions = ['name', 'component', 'vhost'].flatMap((field) => {
      const text = entry[field];
      return typeof text === 'string' ? [`try(each.${field}, null) == ${terraformLiteral(text)}`] : [];
    });
    return `[for each in ${this.locals().file}.${section} : each.value if ${conditions.join(' && ')}][0]`;
  }

  private secret(name: string, expression: string): Secret {
    this.expressions[name] = `\${${expression}}`;
    return Secret.of(Token.asString(Fn.lookupNested(this.locals().secrets.expression, [name])));
  }

  private locals(): Locals {
    if (this.made !== undefined) return this.made;
    let number = 1;
    while (this.scope.node.tryFindChild(`definitions-${number}`) !== undefined) number += 1;
    const scope = new Construct(this.scope, `definitions-${number}`);
    const local = (id: string, expression: string): string =>
      `local.${new TerraformLocal(scope, id, `\${${expression}}`).friendlyUniqueId}`;
    const { path } = this.definitions;
    const project = process.cwd();
    const quoted = Lazy.stringValue({
      produce: () => terraformLiteral(pathFromStack(TerraformStack.of(scope), project, path)),
    });
    const file = local('file', `sensitive(jsondecode(trimprefix(file(${quoted}), "\\ufeff")))`);
    const users = local('users', `try({ for each in ${file}.users : each.name => each... }, {})`);
    const secrets = new TerraformLocal(scope, 'secrets', Lazy.anyValue({ produce: () => this.expressions }));
    this.made = { file, users, secrets };
    return this.made;
  }
}

function namesSecret(setting: unknown): boolean {
  return typeof setting === 'string' && SECRET_SETTING.test(setting);
}
