import { HealthCheck } from './service';

/** The command of a health check as one line: an engine hands it to a shell. */
export function healthCommand({ command }: HealthCheck): string {
  return command.map(shellWord).join(' ');
}

function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replace(/'/g, "'\\''")}'`;
}
