// Implements `--replace HOST` for deploy and diff with the command `cdktf-brokers replace`.
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { SetupError } from './report.mjs';

const OPTION = '--replace';
/** Maps cdktf commands to the options of `replace` that do the same. */
const COMMANDS = { deploy: [], apply: [], diff: ['--dry-run'], plan: ['--dry-run'] };

/**
 * Returns `args` without the option and, if the option was given, the arguments of `cdktf-brokers` for each host.
 * @throws SetupError unless it names hosts of one stack
 */
export function replacedHost(args) {
  const hosts = [];
  const rest = [];
  for (let at = 0; at < args.length; at++) {
    const [name, value] = args[at].split('=', 2);
    if (name === OPTION) hosts.push(value ?? args[++at]);
    else rest.push(args[at]);
  }
  if (hosts.length === 0) return { args: rest };
  const [command, stack = ''] = rest;
  if (
    COMMANDS[command] !== undefined &&
    hosts.every((host) => /^[^-]/.test(host ?? '')) &&
    /^[^-]/.test(stack)
  ) {
    const options = [
      '--with-changes',
      ...COMMANDS[command],
      ...(rest.includes('--auto-approve') ? ['--yes'] : []),
    ];
    return { args: rest, runs: [...new Set(hosts)].map((host) => ['replace', stack, host, ...options]) };
  }
  throw new SetupError(
    `${OPTION} names a host of one stack: npm run cdktf -- deploy prod ${OPTION} prod-rabbitmq-2`,
  );
}

/** Returns `environment` with cdktf's options `--var` and `--var-file` as arguments of Terraform's plan. */
export function withVariables(args, environment) {
  const list = { type: 'string', multiple: true, default: [] };
  const { values } = parseArgs({ args, strict: false, options: { var: list, 'var-file': list } });
  const options = [
    ...values['var-file'].map((file) => `-var-file=${resolve(file)}`),
    ...values.var.map((each) => `-var=${each}`),
  ].map((each) => `'${each.replaceAll("'", String.raw`'\''`)}'`);
  return { ...environment, TF_CLI_ARGS_plan: [environment.TF_CLI_ARGS_plan ?? [], options].flat().join(' ') };
}
