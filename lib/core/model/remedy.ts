/** One line of the advice of `status`. */
export interface RemedyStep {
  /** Leads up to the command, and has no final punctuation. It may contain `{cluster}` and `{hosts}`. */
  readonly text: string;
  /**
   * Either `deploy`, or the arguments of `cdktf-brokers` without the stack, e.g. `logs {host}`. They may
   * contain `{cluster}`, `{host}` and `{values}`. Hosts that need different commands get a line each.
   */
  readonly next: string;
}

/** The steps that help with each cause, by its name. The step that ends the fault comes last. */
export type Remedies = Readonly<Record<string, readonly RemedyStep[]>>;
