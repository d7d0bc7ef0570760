import { Command } from 'commander';
import { writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { archiveOf } from '../rollout/agent/copies';
import { askAgent } from '../rollout/status/stack-agents';
import { Project } from './project';
import { command } from './usage';

const MORE = `Takes the status, the last 5,000 lines of each log, and the files as the code renders them. Blanks the secrets
that the hosts have, generated ones, and passwords in URIs. Names of users, queues and hosts stay. Changes nothing.`;

export function supportCommand(): Command {
  return command('support', 'Write one archive of status, logs and files, without any secret', MORE)
    .argument('[STACK]', 'may be left out where there is one')
    .option('--output <FILE>', 'default: support-STACK-TIME.tar.gz')
    .action(async (name: string | undefined, { output }: { readonly output?: string }) => {
      const project = Project.forReading();
      const stack = project.stack(name);
      const gathered = await Promise.all(
        project.groups(stack).map((agent) =>
          // A group that cannot be asked is what the archive is for.
          askAgent(agent, { command: 'support' }).catch((error: unknown) => {
            console.error(`${agent.request.name}: ${(error as Error).message}`);
            return { [`${agent.request.name}/error.txt`]: (error as Error).message };
          }),
        ),
      );
      const folder = `support-${stack.name}-${new Date().toISOString().replace(/[-:]|\.\d+/g, '')}`;
      const files = gathered
        .flatMap((each) => Object.entries(each as Record<string, string>))
        .map(([path, text]) => ({ to: `${folder}/${path}`, text, mode: 0o644 }));
      const file = output ?? `${folder}.tar.gz`;
      writeFileSync(file, gzipSync(await archiveOf(files)), { mode: 0o600, flag: 'wx' });
      console.log(`Wrote ${files.length} files to ${file}.`);
    });
}
