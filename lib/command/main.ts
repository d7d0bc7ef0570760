#!/usr/bin/env node
/** The command `cdktf-brokers`. Its first word chooses what it does. */
import { certificatesCommand } from '../certificates/command';
import { repairCommand } from './repair';
import { statusCommand } from './status';

const HELP = `Usage: cdktf-brokers COMMAND [--help]

  status STACK                       Tells of each host of a stack whether it serves, and what differs from the code.
  repair STACK                       Makes users, rights, queues and topics as they are declared.
  certificates server NAME HOST...   Issues a certificate for brokers or proxies.
  certificates client NAME           Issues a certificate for a client.

Exit code: 0 done, 1 failed, 2 wrong usage, 3 status has found a difference.`;

async function main([command, ...args]: readonly string[]): Promise<number> {
  if (command === 'status') return statusCommand(args);
  if (command === 'repair') return repairCommand(args);
  if (command === 'certificates') return certificatesCommand(args);
  if (command === '--help' || command === '-h') {
    console.log(HELP);
    return 0;
  }
  console.error(command === undefined ? HELP : `there is no command "${command}"\n\n${HELP}`);
  return 2;
}

main(process.argv.slice(2)).then(
  (code) => {
    process.exitCode = code;
  },
  (error: unknown) => {
    console.error(error instanceof Error ? error.message : error);
    process.exitCode = 1;
  },
);
