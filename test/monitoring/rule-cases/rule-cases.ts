import { TerraformStack } from 'cdktf';
import { IPlatform, IWatchable } from '../../../lib';

/**
 * Series, which get the label `cluster` unless they have it. Each has a constant, or values in promtool's notation, 10 s apart.
 * The rule is asked after 20 minutes, so `0+5x120` rises all that time.
 */
export type Samples = Readonly<Record<string, number | string>>;

/** Shows when a rule fires, and when not. */
export interface RuleCase {
  /** Must not fire. */
  readonly healthy: Samples;
  /** Is laid over `healthy`, and must fire once. A series with `undefined` is gone. */
  readonly faulty: Readonly<Record<string, number | string | undefined>>;
  /** How long the fault must last before the expression of the rule is true. @default 0 */
  readonly delaySeconds?: number;
}

/** The cases of one product. Each file of this folder exports one as `CASES`. */
export interface RuleCases {
  /** Declares a cluster that has every rule of the product. */
  readonly declare: (stack: TerraformStack, platform: IPlatform) => IWatchable;
  /**
   * By the name of the alert. A rule with several branches has several cases.
   * The first one is also run with vanishing series and as a flapping fault, so it has only constants and rates.
   */
  readonly cases: Readonly<Record<string, RuleCase | readonly RuleCase[]>>;
}
