import { TerraformStack } from 'cdktf';
import { IConstruct } from 'constructs';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const ofStacks = new WeakMap<TerraformStack, Map<string, (() => readonly object[])[]>>();

/**
 * Adds entries to a JSON list next to the synthesised stack, for a `cdktf-brokers` command.
 * @param entries called at synth; must not return a secret
 */
export function listBesideStack(scope: IConstruct, file: string, entries: () => readonly object[]): void {
  const stack = TerraformStack.of(scope);
  const files = ofStacks.get(stack) ?? new Map<string, (() => readonly object[])[]>();
  files.set(file, [...(files.get(file) ?? []), entries]);
  if (ofStacks.has(stack)) return;
  ofStacks.set(stack, files);
  afterSynth(stack, (folder) => {
    for (const [name, all] of files)
      writeFileSync(join(folder, name), JSON.stringify(all.flatMap((each) => each())));
  });
}

/** Calls `write` with the folder of `stack` each time it has been synthesised. */
export function afterSynth(stack: TerraformStack, write: (folder: string) => void): void {
  const { synthesizer } = stack;
  stack.synthesizer = {
    synthesize: (session) => {
      synthesizer.synthesize(session);
      write(join(session.outdir, session.manifest.forStack(stack).workingDirectory));
    },
  };
}
