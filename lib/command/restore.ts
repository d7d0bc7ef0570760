import { Command, InvalidArgumentError, Option } from 'commander';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { RestoreOperation } from '../rollout/operator/operation';
import { GroupAgent, tellAgent } from '../rollout/status/stack-agents';
import { confirm } from './confirm';
import { Project } from './project';
import { takePasswords } from './saved-passwords';
import { backupsOf, chooseBackup, secondsAt, timeOf } from './stored-backups';
import { command, UsageError } from './usage';

const MORE = `Says what it will overwrite, and asks. Checks the backup, and saves the present state first.
Repeat it if it was interrupted. Stop the clients before: their writes meanwhile are in no backup.

Exit code: 0 restored, 1 failed or refused, 2 wrong usage.`;

interface Options {
  readonly at?: number;
  readonly from?: string;
  readonly of?: string;
  readonly yes?: boolean;
  readonly withoutSaving?: boolean;
  readonly newPasswords?: boolean;
  readonly savedOffsets?: boolean;
}

/** A source of a restore, and its name for people. */
interface Named extends Pick<RestoreOperation, 'source'> {
  readonly title: string;
  /** Whether another cluster has taken it, whose passwords differ. */
  readonly isForeign?: boolean;
}

export function restoreCommand(): Command {
  return command('restore', 'Bring a backup back into a cluster', MORE)
    .usage('[STACK] GROUP [options]')
    .argument('<words...>')
    .option('--at <TIME>', 'take the newest backup up to this time', secondsAt)
    .option('--of <NAME>', 'take a backup of the cluster with this name', groupName)
    .addOption(
      new Option(
        '--from <PATH>',
        'take a dump.rdb, a data folder of ZooKeeper, or a file of definitions',
      ).conflicts(['at', 'of']),
    )
    .option('--without-saving', 'give the present state up, where it cannot be saved')
    .option('--new-passwords', "keep this cluster's passwords, and not those in another cluster's backup")
    .option('--saved-offsets', 'set offsets as they were saved, though consumers may skip messages then')
    .option('-y, --yes', 'do not ask first')
    .action(async (words: string[], options: Options) => {
      const { agent } = Project.synthesise().choose(words, 'group');
      const { name, stack, backup } = agent.request;
      if (backup === undefined) throw new UsageError(`${name} is in no Backup: add it to one, and deploy`);
      const { source, title, isForeign = false } = await sourceOf(agent, backup.product, options);
      const savesFirst = options.withoutSaving !== true;
      const present = savesFirst ? 'The present state is saved first.' : 'The present state is NOT saved.';
      const takesPasswords = isForeign && options.newPasswords !== true;
      const passwords = takesPasswords
        ? ' Declared users get the generated passwords that they had then.'
        : '';
      const warning = `This restores ${title} into ${name} in ${stack}. ${backup.overwrites}${passwords} ${present}`;
      if (options.yes === true) console.log(warning);
      else await confirm(warning, name, 'nothing was restored');
      const flags = options.savedOffsets === true ? (['saved-offsets'] as const) : [];
      process.exitCode = await tellAgent(agent, { command: 'restore', source, savesFirst, flags });
      if (process.exitCode === 0 && takesPasswords && 'id' in source) await takePasswords(agent, source);
    });
}

async function sourceOf(agent: GroupAgent, product: string, { at, from, of }: Options): Promise<Named> {
  if (from !== undefined) {
    if (!existsSync(from)) throw new UsageError(`there is no file or folder ${from}`);
    return { source: { path: resolve(from) }, title: from };
  }
  const group = of ?? agent.request.name;
  const chosen = chooseBackup(await backupsOf(agent, group), { group, product, at });
  return {
    source: { group, id: chosen.id },
    title: `the backup of ${group} from ${timeOf(chosen)}`,
    isForeign: !chosen.isOwn,
  };
}

function groupName(text: string): string {
  if (/^[a-z0-9][a-z0-9-]*$/i.test(text)) return text;
  throw new InvalidArgumentError('Write the name of a cluster, of letters, digits and hyphens.');
}
