// Provides the OpenSSH client, which is needed to reach simulated servers.
import { installPackages } from './apt.mjs';
import { which } from './command.mjs';
import { SetupError } from './report.mjs';
import { hasApt } from './system.mjs';

/** Installs `ssh` and `ssh-keygen` where they are missing. */
export async function provideSshClient() {
  if (['ssh', 'ssh-keygen'].every((program) => which(program) !== undefined)) return;
  if (!hasApt()) {
    throw new SetupError('Simulated servers need ssh and ssh-keygen: install the package openssh-client.');
  }
  await installPackages(['openssh-client']);
}
