import { Command } from 'commander';
import { defined } from '../core/model/options';
import { tellAgent } from '../rollout/status/stack-agents';
import { Project } from './project';
import { command, known, UsageError } from './usage';

const MORE = `Runs the tool on a host of the group, logged in with all rights. Without a tool, lists them.
The words after -- reach the tool as they are. On Alibaba Cloud the tool gets no input, and at most 10 minutes.

Example: cdktf-brokers cli kafka -- kafka-topics --describe
Exit code: that of the tool, or 2 for wrong usage.`;

export function cliCommand(): Command {
  return command('cli', "Run one of a product's own tools, logged in", MORE)
    .usage('[STACK] GROUP [options] [-- TOOL ARGS...]')
    .argument('<words...>')
    .option('--host <HOST>', 'run it there (default: the first host that serves)')
    .action(async (words: string[], { host }: { readonly host?: string }) => {
      const dashes = process.argv.indexOf('--');
      const [name, ...rest] = dashes === -1 ? [] : process.argv.slice(dashes + 1);
      const own = words.slice(0, words.length - rest.length - (name === undefined ? 0 : 1));
      if (own.length > 2) throw new UsageError(`put -- before the tool, got ${own.join(' ')}`);
      const { agent } = Project.forReading().choose(own, 'group');
      const { operator, hosts, name: group } = agent.request;
      const tools = Object.keys(operator?.tools ?? {});
      if (tools.length === 0) throw new UsageError(`${group} has no tools: name a cluster`);
      if (name === undefined) {
        console.log([`Put one of these after cdktf-brokers cli ${group} --`, ...tools].join('\n  '));
        return;
      }
      if (host !== undefined)
        known(
          'host',
          host,
          hosts.map((each) => each.name),
        );
      const tool = known('tool', name.replace(/\.sh$/, ''), tools);
      process.exitCode = await tellAgent(agent, { command: 'cli', tool, words: rest, ...defined({ host }) });
    });
}
