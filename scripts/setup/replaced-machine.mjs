// Implements `--replace HOST` for deploy and diff: translates the host name into the Terraform resource
// address of the machine to replace.
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run } from './command.mjs';
import { ROOT } from './paths.mjs';
import { SetupError } from './report.mjs';

const OPTION = '--replace';
/** Maps cdktf commands to the Terraform commands that they run. */
const COMMANDS = { deploy: 'apply', apply: 'apply', diff: 'plan', plan: 'plan' };

/**
 * Returns `args` without the option and, if the option was given, the hosts to replace.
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
  )
    return { args: rest, replaced: { variable: `TF_CLI_ARGS_${COMMANDS[command]}`, stack, hosts } };
  throw new SetupError(
    `${OPTION} names a host of one stack: npm run cdktf -- deploy prod ${OPTION} prod-rabbitmq-2`,
  );
}

/**
 * Returns the environment of each run of cdktf, one run per machine, because a new machine is healthy only at
 * the end of its deploy.
 * @param made the synthesised stack
 * @throws SetupError when there is no such machine
 */
export function runsFor({ variable, hosts }, made, environment) {
  return [...new Set(hosts)].map((host) => ({
    ...environment,
    [variable]: `${environment[variable] ?? ''} -replace=${addressIn(made, host)}`.trim(),
  }));
}

/** @throws SetupError that lists the existing machines if `host` is not one of them */
export function addressIn({ resource = {} }, host) {
  const machines = Object.entries(resource.alicloud_instance ?? {});
  const found = machines.find(([, { instance_name: name }]) => name === host);
  if (found !== undefined) return `alicloud_instance.${found[0]}`;
  const names = machines.map(([, { instance_name: name }]) => name).join(', ');
  throw new SetupError(
    `${OPTION} ${host}: there is no such machine${names === '' ? ' in this stack' : `, name one of ${names}`}`,
  );
}

/** @throws SetupError when there is no such stack */
export async function synthesised(stack, environment) {
  const output = mkdtempSync(join(tmpdir(), 'brokers-replace-'));
  try {
    const app = join(ROOT, 'dist/stacks/main.js');
    const { code, stderr } = await run(process.execPath, [app], {
      env: { ...environment, CDKTF_OUTDIR: output },
    });
    if (code !== 0) throw new SetupError(`the stacks cannot be synthesised:\n${stderr.trim()}`);
    const file = join(output, 'stacks', stack, 'cdk.tf.json');
    if (!existsSync(file)) throw new SetupError(`there is no stack ${stack}`);
    return JSON.parse(readFileSync(file, 'utf8'));
  } finally {
    rmSync(output, { recursive: true, force: true });
  }
}
