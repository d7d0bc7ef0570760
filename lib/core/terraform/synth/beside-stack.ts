import { TerraformStack } from 'cdktf';
import { IConstruct } from 'constructs';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterSynth, oncePer } from './synth-hook';

const filesOf = oncePer((stack: TerraformStack) => {
  const files = new Map<string, (() => readonly object[])[]>();
  afterSynth(stack, (folder) => {
    for (const [name, all] of files)
      writeFileSync(join(folder, name), JSON.stringify(all.flatMap((each) => each())));
  });
  return files;
});

/**
 * Adds entries to a JSON list next to the synthesised stack, for a `cdktf-brokers` command.
 * @param entries called at synth; must not return a secret
 */
export function listBesideStack(scope: IConstruct, file: string, entries: () => readonly object[]): void {
  const files = filesOf(TerraformStack.of(scope));
  files.getOrInsert(file, []).push(entries);
}
