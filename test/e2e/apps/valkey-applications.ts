import { App } from 'cdktf';
import { compileFunction } from 'node:vm';
import { HaproxyPair, Images, Secret, ValkeyReplication, ValkeyUserOptions } from '../../../lib';
import { VALKEY_STARTER } from '../../../lib/valkey/starter';
import { dockerStack, Place, unreadPair } from './stack';

/** Settings of a replication for application frameworks. */
export interface ValkeyApplicationsSettings extends Place {
  readonly images: Readonly<Record<string, string>>;
  /** Where the pair is published. @default nowhere */
  readonly publishedAt?: string | undefined;
  /** Paths of the certificate and its key, and the PEM of their CA. @default no TLS */
  readonly tls?: { readonly certificate: string; readonly key: string; readonly authority: string };
}

/** Declares the user of `init` with the password in the file `password`, and the user `limited`. */
export function declare(app: App, settings: ValkeyApplicationsSettings): void {
  const { prefix, images, publishedAt, tls } = settings;
  const { stack, platform } = dockerStack(app, settings, Images.onEngine(images));
  const certificate = tls && { ...unreadPair(tls), authority: tls.authority };
  const valkey = new ValkeyReplication(stack, 'valkey', {
    platform,
    name: `${prefix}-valkey`,
    downAfterMilliseconds: 10_000,
    settings: { 'notify-keyspace-events': 'Egx' },
    ...(certificate && { tls: { ...certificate, betweenNodes: certificate } }),
  });
  const addUser = (name: string, options?: ValkeyUserOptions): unknown =>
    valkey.addUser(name, { ...options, password: Secret.fromFile('password') });
  compileFunction(VALKEY_STARTER.lines.slice(1).join('\n'), ['cluster']).call(undefined, { addUser });
  valkey.addUser('limited', { keys: ['[a-zA-Z]*'] });
  const pair = new HaproxyPair(stack, 'proxy', {
    platform,
    name: `${prefix}-proxy`,
    listeners: valkey.listeners(),
  });
  if (publishedAt !== undefined) platform.publish(pair, { primary: publishedAt });
}
