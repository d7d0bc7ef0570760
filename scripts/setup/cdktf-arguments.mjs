// Adjusts the cdktf arguments for this machine.

const LOCKING = ['deploy', 'apply', 'diff', 'plan', 'destroy', 'output'];

/**
 * Returns `args` with `--skip-provider-lock` if setup found that it is needed. The hashes of a locally built
 * provider cannot be fetched from the registry.
 */
export function cdktfArguments(args, environment) {
  const locks = LOCKING.includes(args[0]) && !args.includes('--skip-provider-lock');
  return locks && environment.BROKERS_SKIP_PROVIDER_LOCK === '1'
    ? [...args, '--skip-provider-lock']
    : [...args];
}

/**
 * Returns Terraform's environment variables for non-interactive runs, so that a variable without a value
 * fails instead of waiting forever. A deploy that needs approval prompts through cdktf, and is left
 * unchanged.
 */
export function answersFor(args, isTerminal) {
  const asksNothing = args.includes('--auto-approve') || ['diff', 'plan'].includes(args[0]);
  return asksNothing && !isTerminal ? { TF_INPUT: '0' } : {};
}
