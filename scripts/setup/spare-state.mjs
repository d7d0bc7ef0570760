// Reserves disk space for the state, in case the disk fills up during a deploy. Terraform writes a state that
// it cannot save to `errored.tfstate` next to the synthesised stack. If that fails too, it prints the state,
// including passwords. Creating that file in advance reserves the space.
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SetupError } from './report.mjs';

const WRITING = ['deploy', 'apply', 'destroy'];
const EMPTY_STATE = '{"version":4,"serial":0,"lineage":"","resources":[]}';
/** The state of a cluster with thousands of queues takes several MiB. */
const MEBIBYTES = 16;

/**
 * Runs `work`, which is the cdktf command `args` in the folder `project`, with space reserved for the state
 * of each stack in the command.
 * @throws SetupError when the disk is already full
 */
export async function withSpareState(args, project, work) {
  const [command, ...words] = args;
  const stacks = WRITING.includes(command)
    ? words.filter((word) => /^[\w-]+$/.test(word) && word[0] !== '-')
    : [];
  // Do not overwrite a real state that Terraform left there, because this run may need to restore it.
  const files = stacks
    .map((stack) => join(project, 'cdktf.out/stacks', stack, 'errored.tfstate'))
    .filter((file) => !isKept(file));
  try {
    files.forEach(reserve);
    return await work();
  } finally {
    for (const file of files) {
      if (isKept(file))
        console.error(
          `The disk is full: the state did not fit and is in ${file}. Make room, then run the command again.`,
        );
      else rmSync(file, { force: true });
    }
  }
}

function reserve(file) {
  mkdirSync(join(file, '..'), { recursive: true });
  try {
    writeFileSync(file, EMPTY_STATE.padEnd(MEBIBYTES * 2 ** 20), { mode: 0o600 });
  } catch (error) {
    if (error.code !== 'ENOSPC') throw error;
    throw new SetupError(`The disk is full: make room for a state, ${MEBIBYTES} MiB, at ${file}.`);
  }
}

/** Returns whether the file holds a real state from Terraform rather than the placeholder. */
function isKept(file) {
  return existsSync(file) && !readFileSync(file, 'utf8').startsWith(EMPTY_STATE);
}
