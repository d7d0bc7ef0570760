import { Command, SCRIPTS_DIRECTORY } from '../model/service';
import { nodeScript, pythonScript } from './script';

/** Runs the library's Bash script `name` inline, so that it works on hosts of any release. */
export function bashProgram(name: string, ...args: readonly string[]): Command {
  return ['bash', '-c', nodeScript(name).text, name, ...args];
}

/** Runs the POSIX shell script `name` likewise. */
export function shProgram(name: string, ...args: readonly string[]): Command {
  return ['sh', '-c', nodeScript(name).text, name, ...args];
}

/** Runs the Python script `name` likewise. It can import the modules that the host has. */
export function pythonProgram(name: string, ...args: readonly string[]): Command {
  return ['env', `PYTHONPATH=${SCRIPTS_DIRECTORY}`, 'python3', '-B', '-c', pythonScript(name).text, ...args];
}
