import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { HostAlias } from '../../core/model/hosts/host';
import { has, kindOf } from '../../core/model/options/option-kinds';
import { Problems } from '../../core/model/options/problem-collector';
import { assertSecret, ISecret, NamedSecret, secretPlaceholder } from '../../core/model/secrets/secret';
import { SecretForm } from '../../core/model/secrets/secret-form';
import { secretNameOf } from '../../core/model/secrets/secret-name';
import { RabbitMqVersion } from '../versions/version';
import { ENCRYPTED_PREFIX, renderExtraConf, settingsOf } from './extra-conf';

/** A value in `rabbitmq.conf`. Write a string without the quotes of that format. */
export type PlainSetting = string | number | boolean;

/** A value, a secret, or a function that returns the value for a node. */
export type SettingValue = PlainSetting | ISecret | ((node: HostAlias) => PlainSetting);

/** Settings of `rabbitmq.conf` by their keys. `undefined` leaves a setting out. */
export type RabbitMqSettings = Readonly<Record<string, SettingValue | undefined>>;

const KEY = /^[\w-]+(?:\.[\w-]+)*$/;
/** Replaces a secret while lines are checked. The prefix keeps it from being rejected as a plain password. */
const HIDDEN = `${ENCRYPTED_PREFIX}…`;
/** The format has no escape for `'`, and replaces `$(NAME)` even between quotes. */
const QUOTED_FORM: SecretForm = {
  pattern: String.raw`(?:[^'$\r\n]|\$+[^'$(\r\n])+\$*`,
  rule: "must be one line without ' and $(",
};
const UNQUOTED_FORM: SecretForm = {
  pattern: String.raw`(?:[^#$\s]|\$+[^#$(\s])+\$*`,
  rule: 'must not contain whitespace, # or $( before RabbitMQ 4.0',
};

/** The option `settings`, checked and as lines of `rabbitmq.conf`. */
export class SettingLines {
  /** The secrets among the values. */
  public readonly secrets: readonly NamedSecret[];
  private readonly entries: readonly (readonly [string, SettingValue])[];

  /** @throws ValidationError for a malformed key, a key that an extra line has too, or an invalid secret */
  public constructor(
    private readonly subject: ErrorSubject,
    private readonly version: RabbitMqVersion,
    settings: RabbitMqSettings,
    extraLines: readonly string[],
  ) {
    this.entries = Object.entries(settings)
      .flatMap(([key, value]) => (value === undefined ? [] : [[key, value] as const]))
      .sort(([one], [other]) => (one < other ? -1 : 1));
    const extra = settingsOf(extraLines);
    Problems.gather(subject, (problems) => {
      for (const [key] of this.entries) {
        if (!KEY.test(key))
          problems.add(`a key of settings must be words with dots between them, got ${JSON.stringify(key)}`);
        if (extra.has(key))
          problems.add(`${key} must be set once, got it in settings and extraLines: remove one`);
      }
    });
    const form = version.quotedSettings ? QUOTED_FORM : UNQUOTED_FORM;
    this.secrets = this.entries.flatMap(([key, secret]) => {
      if (!isSecret(secret)) return [];
      assertSecret(subject, `settings['${key}']`, secret);
      return [{ name: secretNameOf('setting', key), secret, form }];
    });
  }

  /**
   * Returns the lines of `node` for checks, with a dummy value for each secret.
   * @throws ValidationError for a value that the format cannot hold
   */
  public linesOf(node: HostAlias): readonly string[] {
    return Problems.gather(this.subject, (problems) =>
      problems.checkEach(this.entries, ([key, value]) => {
        if (isSecret(value)) return `${key} = ${HIDDEN}`;
        return `${key} = ${this.formatValue(key, typeof value === 'function' ? value(node) : value)}`;
      }),
    );
  }

  /**
   * Renders the file of `node`, with a placeholder for each secret.
   * @param before contents of the files that the broker reads earlier
   * @throws ValidationError as for extra lines
   */
  public render(
    node: HostAlias,
    before: readonly string[],
    within: ErrorSubject | Problems = this.subject,
  ): string {
    const quote = this.version.quotedSettings ? "'" : '';
    const secretKeys = this.entries.flatMap(([key, value]) => (isSecret(value) ? [key] : []));
    // Earlier series do not know this setting. The declared vhosts get its value in every series.
    const lines = this.linesOf(node).filter(
      (line) => this.version.isAtLeast(3, 13) || !line.startsWith('default_queue_type = '),
    );
    return renderExtraConf(within, before, lines, 'setting').replace(/^(\S+) = .*$/gm, (line, key: string) =>
      secretKeys.includes(key)
        ? `${key} = ${quote}${secretPlaceholder(secretNameOf('setting', key), 'raw')}${quote}`
        : line,
    );
  }

  private formatValue(key: string, value: unknown): string {
    if (typeof value === 'boolean' || (typeof value === 'number' && Number.isFinite(value)))
      return `${value}`;
    if (typeof value !== 'string') {
      return this.reject(
        `settings['${key}'] must be a string, a number, true, false, a Secret or a function of the node, ` +
          `got ${kindOf(value)}${Array.isArray(value) ? `: number the values, as in '${key}.1'` : ''}`,
      );
    }
    // No message repeats the value: the key may be that of a password.
    if (/[\p{Cc}\u2028\u2029]/u.test(value))
      this.reject(
        `settings['${key}'] must be one line without control characters: ` +
          'use addFile (files in YAML) for longer values',
      );
    if (value.includes('$('))
      this.reject(`settings['${key}'] must not contain $(, which RabbitMQ replaces: use extraLines for that`);
    const needsQuotes = /^$|^[\s']|\s$|#/.test(value);
    if (!needsQuotes) return value;
    if (!this.version.quotedSettings)
      this.reject(
        `settings['${key}'] needs quotes, ` +
          `which RabbitMQ ${this.version.line} does not support: use advanced`,
      );
    if (value.includes("'"))
      this.reject(`settings['${key}'] needs quotes, so it must not contain ': use advanced`);
    return `'${value}'`;
  }

  private reject(problem: string): never {
    throw new ValidationError(this.subject, problem);
  }
}

function isSecret(value: SettingValue): value is ISecret {
  return has(value, 'value');
}
