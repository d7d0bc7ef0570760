import { TerraformStack } from 'cdktf';
import { IConstruct } from 'constructs';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { IMAGES_FILE, WantedImage } from './wanted-image';

const ofStacks = new WeakMap<TerraformStack, (() => readonly WantedImage[])[]>();

/**
 * Lists images in a file beside the synthesised stack, for the command `images`.
 * @param images is asked at synth
 */
export function listBesideStack(scope: IConstruct, images: () => readonly WantedImage[]): void {
  const stack = TerraformStack.of(scope);
  const all = ofStacks.get(stack) ?? [];
  all.push(images);
  if (ofStacks.has(stack)) return;
  ofStacks.set(stack, all);
  const { synthesizer } = stack;
  stack.synthesizer = {
    synthesize: (session) => {
      synthesizer.synthesize(session);
      const file = join(session.outdir, session.manifest.forStack(stack).workingDirectory, IMAGES_FILE);
      writeFileSync(file, JSON.stringify(all.flatMap((each) => each())));
    },
  };
}
