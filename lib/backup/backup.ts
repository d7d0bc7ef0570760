import { Annotations, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { assertInteger } from '../core/config/values';
import { ValidationError } from '../core/model/errors';
import { has, kindOf } from '../core/model/option-kinds';
import { assertOptions } from '../core/model/options';
import { assertSecret, ISecret } from '../core/model/secret';
import { describeValue } from '../core/model/unresolved';
import { ISavable, Keeping } from '../core/savable';
import { generatorOf, Secret } from '../core/secret';
import { KeyGuard } from '../core/terraform/key-guard';
import { KeeperSettings, withKeepers } from './keepers';
import { KeyNotice } from './key-notice';
import { OPTIONS } from './options.generated';
import { BackupTarget, folderTarget, OssOptions, ossTarget, S3Options, s3Target } from './target';

const UNIT_SECONDS: Readonly<Record<string, number>> = { m: 60, h: 3600, d: 86_400 };
const MOST_KEPT = 1000;
/** Matches a repository in OSS that is reached without TLS. */
const PLAIN_OSS = /^s3:http:\/\/([^/]+\.aliyuncs\.com(?::\d+)?)\//i;

/** Settings of a `Backup`. */
export interface BackupProps {
  /** The clusters to save. **No message of RabbitMQ, Kafka or RocketMQ is saved.** */
  readonly of: readonly ISavable[];
  /** Where backups are stored: `Backup.oss(…)`, `Backup.s3(…)` or `Backup.folder(…)`. */
  readonly to: BackupTarget;
  /** Time between two backups, in minutes, hours or days, e.g. `30m`. @default '6h' */
  readonly every?: `${number}${'m' | 'h' | 'd'}`;
  /** How many backups of each cluster stay, 1 to 1,000. @default 28 */
  readonly keep?: number;
  /**
   * Encrypts the backups. Keep a copy outside the state. Terraform rejects a plan that deletes or replaces a
   * generated key, until the variable `BROKERS_KEY_COPIED` names it.
   * @default a generated one
   */
  readonly key?: ISecret;
}

/**
 * Has clusters save themselves with restic. **Saves no message of RabbitMQ, Kafka or RocketMQ.**
 * Saves their definitions and offsets, and all data of Valkey and ZooKeeper.
 * The next deploy rolls over the hosts once.
 *
 * @example
 * new Backup(stack, 'backup', { of: [orders, cache], to: Backup.oss(bucket), every: '6h', keep: 28 });
 */
export class Backup extends Construct {
  /**
   * Stores in a bucket of OSS, which the machines reach by their RAM role. Works on ECS only.
   * @param bucket its name, or an `OssBucket`
   * @throws ValidationError for a bad name or option
   */
  public static oss(bucket: string | { readonly id: string }, options: OssOptions = {}): BackupTarget {
    return ossTarget(bucket, options);
  }

  /** Stores in a bucket of any service that speaks S3. @throws ValidationError for a bad option */
  public static s3(options: S3Options): BackupTarget {
    return s3Target(options);
  }

  /**
   * Stores in a folder of the machines, such as a mounted network share. All hosts must see the same files.
   * @throws ValidationError for a path that is not absolute
   */
  public static folder(path: string): BackupTarget {
    return folderTarget(path);
  }

  /** The key of the backups, given or generated. */
  public readonly key: ISecret;

  /** @throws ValidationError for bad input; each rule is named in the error */
  public constructor(scope: Construct, id: string, props: BackupProps) {
    super(scope, id);
    assertOptions(this, props, OPTIONS.BackupProps);
    const { of: clusters, to: target, every = '6h', keep = 28, key } = props;
    this.assertClusters(clusters);
    if (!has(target, 'repositories'))
      throw new ValidationError(
        this,
        `to must be Backup.oss(…), Backup.s3(…) or Backup.folder(…), got ${kindOf(target)}`,
      );
    const [, plain] = PLAIN_OSS.exec(target.repositories) ?? [];
    if (plain !== undefined) {
      Annotations.of(this).addWarning(
        `OSS rejects the chunked uploads that restic sends without TLS, got endpoint http://${plain}: remove http://`,
      );
    }
    assertInteger(this, 'keep', keep, 1, MOST_KEPT);
    const everySeconds = this.secondsOf(every);
    if (key !== undefined) assertSecret(this, 'key', key);
    this.key = key ?? Secret.generate(this, 'key');
    this.guardKey();
    const link = Secret.generate(this, 'link');
    const stack = TerraformStack.of(this).node.id;
    const settings: KeeperSettings = { target, stack, everySeconds, keep, key: this.key, link };
    const keeping: Keeping = {
      withKeepers: (spec, cluster) => withKeepers(spec, cluster, settings),
      ...(target.oss && { roleAccess: { ...target.oss, id: this.node.addr } }),
    };
    for (const cluster of new Set(clusters)) cluster.keepBackups(keeping);
  }

  private guardKey(): void {
    const guard = KeyGuard.of(this);
    guard.expectBackup(this.node.scope ?? this, this.node.id);
    const generator = generatorOf(this.key);
    if (generator === undefined) return;
    KeyGuard.of(generator.resource).add(generator.resource, !generator.isDerived);
    new KeyNotice(this, 'notice');
  }

  private assertClusters(clusters: readonly unknown[] = []): void {
    if (clusters.length === 0) throw new ValidationError(this, 'of must name a cluster, got none: add one');
    for (const cluster of clusters.filter((each) => !has(each, 'keepBackups'))) {
      const given = Construct.isConstruct(cluster) ? cluster.node.path : kindOf(cluster);
      throw new ValidationError(this, `of takes clusters that this library runs, got ${given}: leave it out`);
    }
  }

  private secondsOf(every: string): number {
    const [, count, unit = ''] = /^([1-9]\d{0,3})([mhd])$/.exec(every) ?? [];
    const seconds = UNIT_SECONDS[unit];
    if (seconds !== undefined) return Number(count) * seconds;
    throw new ValidationError(
      this,
      `every must be whole minutes, hours or days, got ${describeValue(every)}: write e.g. 30m, 6h or 1d`,
    );
  }
}
