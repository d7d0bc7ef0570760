import { HaproxyPair, ValkeyReplication, ValkeyReplicationProps } from 'cdktf-brokers';
import { Construct } from 'constructs';
import { ProductStack, ProductStackProps } from './product-stack';

/** Settings of the stack. */
export type ValkeyStackProps = ProductStackProps &
  Pick<
    ValkeyReplicationProps,
    | 'hosts'
    | 'version'
    | 'memoryMiB'
    | 'downAfterMilliseconds'
    | 'settings'
    | 'extraLines'
    | 'readyTimeoutSeconds'
    | 'tls'
  >;

/** Runs Valkey behind a HAProxy/Keepalived pair on the local Docker engine, with a user `app`. */
export class ValkeyStack extends ProductStack {
  /** Add more users to it before the app is synthesised. */
  public readonly replication: ValkeyReplication;

  public constructor(scope: Construct, id: string, props: ValkeyStackProps) {
    super(scope, id);
    const placed = this.place('valkey', props);
    this.replication = new ValkeyReplication(this, 'valkey', placed);
    const password = this.createAppPassword();
    this.replication.addUser('app', { password });
    this.output('sentinels', this.replication.sentinels.join(','));
    this.output('primary_name', this.replication.primaryName);
    this.outputLogins(this.replication, password);
    const proxy = new HaproxyPair(this, 'proxy', {
      platform: placed.platform,
      name: `${placed.name}-proxy`,
      listeners: this.replication.listeners(),
    });
    this.output('primary_address', proxy.endpoint('primary'));
  }
}
