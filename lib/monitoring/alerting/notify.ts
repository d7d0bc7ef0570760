import { assertInteger, assertOneOf } from '../../core/config/values';
import { certificatesIn, firstCertificateOf } from '../../core/model/certificate';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { kindOf } from '../../core/model/option-kinds';
import { assertOptions, defined } from '../../core/model/options';
import { authorityIn } from '../../core/model/renamed-option';
import { assertNoPlaceholder, assertSecret, ISecret } from '../../core/model/secret';
import { isUnresolved } from '../../core/model/unresolved';
import { OPTIONS } from '../options.generated';

const ADDRESS = /^[\w.+'=-]+@[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?$/i;
const HOST = /^[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?$/i;
const SMTP_PORTS = { starttls: 587, implicit: 465, none: 25 } as const;

/** Matches a phone number, or a user's id in a chat service. */
const PERSON = /^[\w+.-]{1,64}$/;

/** What every receiver takes. */
export interface ReceiverOptions {
  /** The least severity that it gets. @default 'warning', which is every alert */
  readonly severity?: 'critical' | 'warning';
}

/** A receiver that needs only its URL. */
export interface UrlReceiverOptions extends ReceiverOptions {
  /** The whole URL. It is a secret, since whoever has it can post. */
  readonly url: ISecret;
}

/** A robot that posts to a group chat. */
export interface RobotOptions extends UrlReceiverOptions {
  /**
   * Who is mentioned in a message with a critical alert: user ids, or `all`.
   * DingTalk and WeCom also take phone numbers.
   * @default nobody
   */
  readonly mention?: readonly string[];
}

/** A group robot that can ask for signatures. */
export interface SignedRobotOptions extends RobotOptions {
  /** The robot's key for signatures. @default messages are not signed */
  readonly secret?: ISecret;
}

/** A program of your own. A login in its URL is sent as basic authentication. */
export interface WebhookOptions extends UrlReceiverOptions {
  /** PEM certificates to verify the server with. @default the public authorities */
  readonly authority?: string;
  /** @deprecated Use `authority`. */
  readonly certificateAuthority?: string;
}

/** Mailboxes, and the SMTP server that takes mail for them. */
export interface EmailOptions extends ReceiverOptions {
  /** Name or IPv4 address of the server. */
  readonly host: string;
  /** @default 587, or 465 with `implicit`, or 25 with `none` */
  readonly port?: number;
  /**
   * When TLS begins. A server without it gets no mail, except with `none`.
   * @default 'implicit' at port 465, else 'starttls'
   */
  readonly tls?: 'starttls' | 'implicit' | 'none';
  /** PEM certificates to verify the server with. @default the public authorities */
  readonly authority?: string;
  /** @deprecated Use `authority`. */
  readonly certificateAuthority?: string;
  /** The sender's address. */
  readonly from: string;
  /** At least one address. */
  readonly to: readonly string[];
  /** @default `from` */
  readonly username?: string;
  /** @default no login */
  readonly password?: ISecret;
}

/** Names a kind of receiver. */
export type ReceiverKind = 'dingtalk' | 'feishu' | 'wecom' | 'slack' | 'webhook' | 'email';

/** The checked options of a receiver, with their defaults. */
export interface ReceiverSettings {
  readonly url?: ISecret;
  /** A robot's key, or the password for SMTP. */
  readonly secret?: ISecret;
  readonly authority?: string;
  readonly host?: string;
  readonly port?: number;
  readonly tls?: string;
  readonly username?: string;
  readonly sender?: string;
  readonly to?: readonly string[];
  readonly severity?: string;
  readonly mention?: readonly string[];
}

/**
 * A receiver of alerts, for the option `notify` of a `Monitoring`.
 * Each method throws a `ValidationError` for a bad option, such as a URL in plain text.
 *
 * @example
 * Notify.weCom({ url: Secret.fromVariable(stack, 'robot_url') });
 */
export class Notify {
  /** Posts to a custom robot of a DingTalk group. */
  public static dingTalk(options: SignedRobotOptions): Notify {
    return new Notify('dingtalk', signed('Notify.dingTalk', options));
  }

  /** Posts to a custom bot of a Feishu or Lark group. */
  public static feishu(options: SignedRobotOptions): Notify {
    return new Notify('feishu', signed('Notify.feishu', options));
  }

  /** Posts to a robot of a WeCom group. */
  public static weCom(options: RobotOptions): Notify {
    assertOptions('Notify.weCom', options, OPTIONS.RobotOptions);
    return new Notify('wecom', robotOf('Notify.weCom', options));
  }

  /** Posts to an incoming webhook of Slack. */
  public static slack(options: RobotOptions): Notify {
    assertOptions('Notify.slack', options, OPTIONS.RobotOptions);
    return new Notify('slack', robotOf('Notify.slack', options));
  }

  /** Posts JSON in the format of Alertmanager's webhook. */
  public static webhook(options: WebhookOptions): Notify {
    const subject = 'Notify.webhook';
    assertOptions(subject, options, OPTIONS.WebhookOptions);
    return new Notify('webhook', { ...urlOf(subject, options), ...authorityOf(subject, options) });
  }

  /** Sends plain text by SMTP. */
  public static email(options: EmailOptions): Notify {
    return new Notify('email', mailSettings('Notify.email', options));
  }

  private constructor(
    /** Also names the receiver in logs and in `cdktf-brokers alerts`. */
    public readonly kind: ReceiverKind,
    /** Holds what the monitoring host needs to reach it. */
    public readonly settings: ReceiverSettings,
  ) {}
}

function urlOf(subject: string, options: UrlReceiverOptions): ReceiverSettings {
  assertSecretUrl(subject, 'url', options.url);
  return { url: options.url, ...severityOf(subject, options) };
}

function severityOf(subject: string, { severity }: ReceiverOptions): ReceiverSettings {
  if (severity === undefined) return {};
  assertOneOf(subject, 'severity', severity, ['critical', 'warning']);
  return { severity };
}

function robotOf(subject: string, options: RobotOptions): ReceiverSettings {
  const { mention } = options;
  for (const person of (mention ?? []) as readonly unknown[]) {
    if (typeof person === 'string' && PERSON.test(person)) continue;
    const got = typeof person === 'string' ? JSON.stringify(person) : kindOf(person);
    throw new ValidationError(
      subject,
      `mention must list user ids, phone numbers or all, got ${got}: write each as a string without an @`,
    );
  }
  return { ...urlOf(subject, options), ...defined({ mention: mention && [...mention] }) };
}

/** @throws ValidationError unless `url` is a secret. The message does not repeat it */
export function assertSecretUrl(subject: ErrorSubject, option: string, url: unknown): asserts url is ISecret {
  if (typeof url === 'string' || url === undefined) {
    throw new ValidationError(
      subject,
      `${option} must be a Secret, since whoever has the URL can post, got ${url === undefined ? 'nothing' : 'plain text'}: ` +
        'use Secret.fromVariable(scope, id), Secret.fromFile(path) or Secret.of(token)',
    );
  }
  assertSecret(subject, option, url);
  assertGiven(subject, option, url);
}

function assertGiven(subject: ErrorSubject, option: string, { generated }: ISecret): void {
  if (generated !== true) return;
  throw new ValidationError(
    subject,
    `${option} must come from the receiver, got a generated secret: use Secret.fromVariable(scope, id)`,
  );
}

function signed(subject: string, options: SignedRobotOptions): ReceiverSettings {
  assertOptions(subject, options, OPTIONS.SignedRobotOptions);
  const { secret } = options;
  if (secret !== undefined) {
    assertSecret(subject, 'secret', secret);
    assertGiven(subject, 'secret', secret);
  }
  return { ...robotOf(subject, options), ...defined({ secret }) };
}

function authorityOf(subject: string, options: WebhookOptions | EmailOptions): ReceiverSettings {
  const authority = authorityIn(subject, options);
  if (authority === undefined) return {};
  // The relay reads JSON, which the line breaks in the value of a token would break.
  if (isUnresolved(authority))
    throw new ValidationError(subject, 'authority must be known at synth: read it from a file');
  firstCertificateOf(subject, 'authority', authority);
  return { authority: certificatesIn(authority) };
}

function mailSettings(subject: string, options: EmailOptions): ReceiverSettings {
  assertOptions(subject, options, OPTIONS.EmailOptions);
  const { host, from, to, password, username = from } = options;
  const { tls = options.port === SMTP_PORTS.implicit ? 'implicit' : 'starttls' } = options;
  const refuse = (problem: string): never => {
    throw new ValidationError(subject, problem);
  };
  assertOneOf(subject, 'tls', tls, ['starttls', 'implicit', 'none']);
  const { port = SMTP_PORTS[tls] } = options;
  assertInteger(subject, 'port', port, 1, 65_535);
  // A URL in its place may hold a password.
  if (!HOST.test(host) && !isUnresolved(host))
    refuse('host must be a name or an IPv4 address, without a scheme or a port: write e.g. smtp.example.com');
  if (to.length === 0) refuse('to must name at least one address, got none');
  for (const [option, address] of [['from', from], ...to.map((each) => ['to', each])] as [
    string,
    unknown,
  ][]) {
    if (typeof address === 'string' && ADDRESS.test(address)) continue;
    const got = typeof address === 'string' ? JSON.stringify(address) : kindOf(address);
    refuse(`${option} must have plain addresses, got ${got}: write e.g. ops@example.com`);
  }
  assertNoPlaceholder(subject, username);
  if (password !== undefined) assertSecret(subject, 'password', password);
  else if (options.username !== undefined) refuse('username needs a password: add it, or leave both out');
  if (tls === 'none' && (password ?? authorityIn(subject, options)) !== undefined)
    refuse("password and authority need TLS, got tls 'none': use 'starttls' or 'implicit'");
  const login = password === undefined ? {} : { username, secret: password };
  return {
    host,
    port,
    tls,
    sender: from,
    to: [...to],
    ...login,
    ...authorityOf(subject, options),
    ...severityOf(subject, options),
  };
}
