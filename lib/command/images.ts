import { Command } from 'commander';
import { supplyImages } from '../images/supply';
import { assertRegistry } from '../images/wanted-image';
import { Project } from './project';
import { command } from './usage';

const MORE = `Pulls or builds the images of this package that a stack runs, for the processor of its machines, and prints
their names. A deploy does so itself, unless its machines pull from a registry.

--push sends them there, under the last part of the names that the machines pull. REGISTRY is the host and
namespace as this machine reaches them; run docker login first. A tag that you have named yourself in images
stays as it is if the registry has it.

Exit code: 0 done, 1 failed, 2 wrong usage.`;

export function imagesCommand(): Command {
  return command('images', 'Build the images of a stack, and push them to a registry', MORE)
    .argument('[STACK]', 'may be left out where there is one')
    .option('--push <REGISTRY>', 'e.g. acme-registry.cn-hangzhou.cr.aliyuncs.com/brokers')
    .action(async (name: string | undefined, { push }: { readonly push?: string }) => {
      if (push !== undefined) assertRegistry('images', '--push', push);
      await supplyImages(Project.synthesise().stack(name), push, console.log);
    });
}
