import { TerraformStack } from 'cdktf';
import { IPlatform, IWatchable } from '../../../lib';

/**
 * Series without the label `cluster`. Each has a constant, or values in promtool's notation, 10 s apart.
 * The rule is asked after 20 minutes, so `0+5x120` rises all that time.
 */
export type Samples = Readonly<Record<string, number | string>>;

/** Shows when a rule fires, and when not. */
export interface RuleCase {
  /** Must not fire. */
  readonly healthy: Samples;
  /** Is laid over `healthy`, and must fire once. A series with `undefined` is gone. */
  readonly faulty: Readonly<Record<string, number | string | undefined>>;
}

/** The cases of one product. Each file of this folder exports one as `CASES`. */
export interface RuleCases {
  /** Declares a cluster that has every rule of the product. */
  readonly declare: (stack: TerraformStack, platform: IPlatform) => IWatchable;
  /** By the name of the alert. A rule with several branches has several cases. */
  readonly cases: Readonly<Record<string, RuleCase | readonly RuleCase[]>>;
}
