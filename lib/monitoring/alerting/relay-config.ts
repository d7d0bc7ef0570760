import { commandPrefix } from '../../core/model/command-prefix';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { LogFormat } from '../../core/model/hosts/log-format';
import { has, kindOf, LIST } from '../../core/model/options/option-kinds';
import { assertKind } from '../../core/model/options/options';
import {
  assertNoPlaceholder,
  ISecret,
  NamedSecret,
  secretPlaceholder,
} from '../../core/model/secrets/secret';
import { SecretForm } from '../../core/model/secrets/secret-form';
import { renewableName } from '../../core/model/secrets/secret-name';
import { Notify, ReceiverSettings } from './notify';

/** The relay drops the line break that ends a file. */
const URL_FORM: SecretForm = {
  pattern: String.raw`https?://[!-~]+\s*`,
  rule: 'must be a URL that begins with https:// or http://, in ASCII without whitespace',
};
const KEY_FORM: SecretForm = { pattern: String.raw`[!-~]+\s*`, rule: 'must be ASCII without whitespace' };
const SMTP_PASSWORD_FORM: SecretForm = { pattern: '[ -~]+', rule: 'must be one line of ASCII' };

/** Who receives alerts, and how. */
export interface Alerting {
  readonly notify: readonly Notify[];
  readonly language: 'en' | 'zh';
  /** Is called about once a minute while alerts can get through. @default none is called */
  readonly heartbeat?: ReceiverSettings;
  /** Name of the stack, which each message begins with. */
  readonly stack: string;
  /** Address of the overview page, which each message links to. @default no link */
  readonly overview?: string;
  /** Address of the dashboards, which webhooks get as `externalURL`. @default none */
  readonly dashboard?: string;
}

/** The file of the relay, and the secrets that it names. */
export interface RelayConfig {
  readonly text: string;
  readonly secrets: readonly NamedSecret[];
}

/** @throws ValidationError for an entry of `notify` that is no receiver */
export function assertAlerting(subject: ErrorSubject, { notify, stack }: Alerting): void {
  assertKind(subject, 'notify', LIST, notify);
  for (const [index, each] of notify.entries()) {
    if (has(each, 'kind') && has(each, 'settings')) continue;
    throw new ValidationError(
      subject,
      `notify[${index}] must be a receiver, got ${kindOf(each)}. ` +
        'Use Notify.dingTalk, Notify.feishu, Notify.weCom, Notify.slack, Notify.webhook or Notify.email.',
    );
  }
  assertNoPlaceholder(subject, stack);
}

/** Renders the receivers. Each is named after its kind, and numbered from the second of a kind on. */
export function relayConfig(
  { notify, heartbeat, language, stack, overview, dashboard }: Alerting,
  logFormat: LogFormat,
): RelayConfig {
  const all: readonly { readonly kind: string; readonly settings: ReceiverSettings }[] = [
    ...notify,
    ...(heartbeat === undefined ? [] : [{ kind: 'heartbeat', settings: heartbeat }]),
  ];
  const secrets: NamedSecret[] = [];
  const placeholder = (use: string, secret: ISecret | undefined, form: SecretForm): string | undefined => {
    if (secret === undefined) return undefined;
    const name = renewableName(use, secret);
    secrets.push({ name, secret, form });
    return secretPlaceholder(name, 'json');
  };
  const receivers = all.map(({ kind, settings: { url, secret, ...plain } }, index) => {
    const number = all.slice(0, index + 1).filter((each) => each.kind === kind).length;
    const name = number === 1 ? kind : `${kind}-${number}`;
    return {
      ...{ name, kind, ...plain },
      url: placeholder(`${name}-url`, url, URL_FORM),
      secret:
        kind === 'email'
          ? placeholder(`${name}-password`, secret, SMTP_PASSWORD_FORM)
          : placeholder(`${name}-secret`, secret, KEY_FORM),
    };
  });
  const settings = { stack, language, overview, dashboard, prefix: commandPrefix(), logFormat, receivers };
  return { text: JSON.stringify(settings, undefined, 2), secrets };
}
