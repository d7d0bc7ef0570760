// How cdktf is called on this machine.

const LOCKING = ['deploy', 'apply', 'diff', 'plan', 'destroy', 'output'];

/**
 * `args` with `--skip-provider-lock` where set-up says that it is needed: the hashes of a provider that was built here
 * can't be asked for.
 */
export function cdktfArguments(args, environment) {
  const locks = LOCKING.includes(args[0]) && !args.includes('--skip-provider-lock');
  return locks && environment.BROKERS_SKIP_PROVIDER_LOCK === '1'
    ? [...args, '--skip-provider-lock']
    : [...args];
}

/**
 * Terraform's arguments for non-interactive runs, so that a variable without a value fails instead of waiting
 * for ever. A deploy that needs approval prompts through cdktf, and is left unchanged.
 */
export function answersFor(args, isTerminal) {
  const asksNothing = args.includes('--auto-approve') || ['diff', 'plan'].includes(args[0]);
  return asksNothing && !isTerminal ? { TF_INPUT: '0' } : {};
}
