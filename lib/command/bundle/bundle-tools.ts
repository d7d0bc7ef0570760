/** The programs in a bundle, and the script that runs them. */
import { spawnSync } from 'node:child_process';
import { readFileSync, realpathSync } from 'node:fs';
import { basename } from 'node:path';
import { shellQuote } from '../../core/node/container-options';
import { sourceOf } from '../../core/node/script';
import { findExecutable } from '../../core/terraform/cli/executable';

/** Libraries that the builds of nodejs.org need. */
const USUAL_LIBRARY =
  /^(linux-vdso|ld-|ld64|libnss_|lib(c|m|dl|rt|pthread|resolv|atomic|gcc_s|stdc\+\+)[.-])/;

/** Writes the launcher of the bundle whose list of files is called `id`. Synth writes to `stacks`. */
export function launcherOf(id: string, stacks: string): string {
  const values = `id=${shellQuote(id)} architecture=${process.arch} stacks=${shellQuote(stacks)}`;
  return sourceOf('bundle-launcher.sh').replace("id='' architecture='' stacks=''", () => values);
}

/**
 * Finds this machine's executables, by their names in a bundle.
 * @throws Error where they would not run on another Linux machine
 */
export function executables(): Readonly<Record<'node' | 'terraform', string>> {
  if (process.platform !== 'linux') {
    throw new Error(
      `A bundle includes this computer's programs, so it must be created on Linux, not on ${process.platform}. Use WSL or a virtual machine.`,
    );
  }
  return { node: portableNode(), terraform: portableTerraform() };
}

/** Lists the paths of the libraries that Node.js needs, and that a minimal system does not have. */
export function listPackedLibraries(): readonly string[] {
  return listLinkedLibraries().filter((path) => basename(path).startsWith('libatomic.'));
}

/** Lists the paths of what the loader links to Node.js, as `ldd` does. */
function listLinkedLibraries(): readonly string[] {
  const env = { LD_LIBRARY_PATH: process.env['LD_LIBRARY_PATH'], LD_TRACE_LOADED_OBJECTS: '1' };
  const { stdout } = spawnSync(process.execPath, ['--version'], { env, encoding: 'utf8' });
  return stdout.match(/(?<= => ).+(?= \(0x)/g) ?? [];
}

function portableNode(): string {
  const unusual = listLinkedLibraries().find((library) => !USUAL_LIBRARY.test(basename(library)));
  if (unusual === undefined) return process.execPath;
  throw new Error(
    `${process.execPath} needs ${unusual}, which another machine may not have. Run this command with Node.js from nodejs.org.`,
  );
}

function portableTerraform(): string {
  const name = process.env['TERRAFORM_BINARY_NAME'] ?? 'terraform';
  const found = findExecutable(name);
  if (found === undefined) throw new Error(`There is no ${name} on the PATH. Install Terraform.`);
  const path = realpathSync(found);
  // Version managers put a wrapper there, which does not contain the built-in provider.
  if (readFileSync(path).includes('terraform_remote_state')) return path;
  throw new Error(
    `${found} is only a wrapper for Terraform. Set TERRAFORM_BINARY_NAME to the real executable.`,
  );
}
