import { Command } from 'commander';
import { tellAgent } from '../rollout/status/stack-agents';
import { Project } from './project';
import { command, known, UsageError } from './usage';

const TOOL = 'alerts';
const MORE = `Asks the stack's Monitoring. Says which alerts are silenced or inhibited, and which receivers fail.

Exit code: 0 alerts can reach all receivers, whatever fires; 1 they cannot; 2 wrong usage.`;

interface Options {
  readonly test?: boolean;
  readonly json?: boolean;
  readonly monitoring?: string;
}

export function alertsCommand(): Command {
  return command('alerts', 'List the alerts that fire, or send a trial to each receiver', MORE)
    .argument('[STACK]', 'may be left out where there is one')
    .option('--test', 'send a trial, and say for each receiver whether it was taken')
    .option('--json', 'print JSON')
    .option('--monitoring <NAME>', 'ask this one, where the stack has several')
    .action(async (name: string | undefined, { test = false, json = false, monitoring }: Options) => {
      const project = Project.forReading();
      const stack = project.stack(name);
      const all = project
        .groups(stack)
        .filter(({ request }) => request.operator?.tools?.[TOOL] !== undefined);
      const names = all.map(({ request }) => request.name);
      const [first] = names;
      if (first === undefined)
        throw new UsageError(
          `stack ${stack.name} has no Monitoring: add one, let it watch the clusters, and deploy`,
        );
      if (monitoring === undefined && names.length > 1)
        throw new UsageError(
          `stack ${stack.name} has several: add --monitoring with one of ${names.join(', ')}`,
        );
      const chosen = known('Monitoring', monitoring ?? first, names);
      const words = [...(test ? ['--test'] : []), ...(json ? ['--json'] : [])];
      for (const agent of all.filter(({ request }) => request.name === chosen))
        process.exitCode = await tellAgent(agent, { command: 'cli', tool: TOOL, words });
    });
}
