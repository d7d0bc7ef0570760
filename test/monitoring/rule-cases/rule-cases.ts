import { TerraformStack } from 'cdktf';
import { IPlatform, IWatchable } from '../../../lib';

/**
 * Time series, which get the label `cluster` unless they already have it. Each is a constant, or values in
 * promtool's notation, 10 s apart. The rule is evaluated after 20 minutes, so `0+5x120` rises for the whole
 * time.
 */
export type Samples = Readonly<Record<string, number | string>>;

/** One input for which a rule fires, and one for which it does not. */
export interface RuleCase {
  /** The rule must not fire for these series. */
  readonly healthy: Samples;
  /** Overrides series of `healthy`. The rule must then fire once. `undefined` removes a series. */
  readonly faulty: Readonly<Record<string, number | string | undefined>>;
  /** How long the fault must last before the expression of the rule is true. @default 0 */
  readonly delaySeconds?: number;
}

/** The cases of one product. Each file of this folder exports one as `CASES`. */
export interface RuleCases {
  /** Declares a cluster that has every rule of the product. */
  readonly declare: (stack: TerraformStack, platform: IPlatform) => IWatchable;
  /**
   * The cases by alert name. A rule with several branches has several cases. The first case is also run with
   * series that disappear and as a flapping fault, so it may have only constants and rates.
   */
  readonly cases: Readonly<Record<string, RuleCase | readonly RuleCase[]>>;
}
