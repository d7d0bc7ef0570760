import { Command } from 'commander';
import { pause } from '../rollout/agent/engine';
import { stackStatus } from '../rollout/status/stack-status';
import { statusText, verdictOf } from '../rollout/status/status-text';
import { Project, Stack } from './project';
import { command } from './usage';

const WATCH_MILLISECONDS = 5000;
const MORE = `Tells of each host whether it serves or why not, its role, its memory and disk, and whether it may stop now.
Lists the users, rights, queues, topics and settings that differ from their declarations. Changes nothing.

Exit code: 0 all serve as declared, 1 one does not serve or cannot be asked, 2 wrong usage,
3 all serve, but something differs from the declarations, or a backup has failed or is overdue.`;

interface Options {
  readonly json?: boolean;
  readonly watch?: boolean;
}

export function statusCommand(): Command {
  return command('status', 'Show how each cluster and its hosts stand', MORE)
    .argument('[STACK]', 'may be left out where there is one')
    .option('--json', 'print one line of JSON')
    .option('--watch', 'ask again every 5 s, until Ctrl-C')
    .action(async (name: string | undefined, options: Options) => {
      const project = Project.synthesise();
      const stack = project.stack(name);
      project.groups(stack);
      if (options.watch !== true) return show(stack, options);
      process.once('SIGINT', () => process.exit(130));
      for (;;) {
        await show(stack, options).catch((error: unknown) => {
          console.error((error as Error).message);
        });
        await pause(WATCH_MILLISECONDS);
      }
    });
}

async function show({ name: stack, directory }: Stack, { json, watch }: Options): Promise<void> {
  const groups = await stackStatus(directory);
  const { code, advice } = verdictOf(groups, stack);
  process.exitCode = code;
  if (json === true) {
    console.log(JSON.stringify({ stack, groups, advice }));
    return;
  }
  if (watch === true) console.clear();
  console.log([statusText(groups), ...advice].join('\n'));
}
