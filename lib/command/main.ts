#!/usr/bin/env node
/** The program `cdktf-brokers`. Its first argument chooses the command. */
import { Command, CommanderError } from 'commander';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { prefixPrintedCommands } from '../core/model/command-prefix';
import { ValidationError } from '../core/model/errors';
import { UsageError } from './usage';

const WRONG_USAGE = 2;
const MORE = `
Run these in the folder of cdktf.json. On Alibaba Cloud they need the same credentials as a deploy.

Names: if there are several stacks, name one first, as in "status prod". You can leave out the
stack's name at the start of a group's or host's name: "connect orders" finds prod-orders in the
stack prod. An exact name wins.

The program: commands run your program first. If it fails, status, versions, logs, alerts, cli,
connect, support and "backup list" use the last deploy from this folder. These commands also
reuse one synth for five minutes. A change to a file of the project or to an environment
variable ends that, and so does "npx cdktf synth". They do not notice changes in folders that
begin with a dot, in TF_VAR_*, or in variables with SECRET, PASSWORD or TOKEN in their names.
The project is the Git repository, or else the folder of cdktf.json. The last deploy is kept in
cdktf.out/deployed, and the reused synth in cdktf.out/cached.

The state: commands read the Terraform state to tell your hosts from those of another project
with the same names. They need read access to the backend, but no provider. If the state is
missing, empty or unreadable, status, versions, logs, connect, support and "backup list" warn,
and the others stop. On ECS, connect also stops if it is missing or empty. If the state has
another deployment, or several deployments on ECS match, they all stop. adopt and "backup key"
are meant for a lost state, and only warn about a single match. To work without the state, set
BROKERS_DEPLOYMENT to the id that the error prints, with commas between several.

Stored formats: if a deployment's format is too old for a command that changes its hosts or
backups, the command stops and changes nothing. Deploy first. Commands that read still work, and
so do cli, adopt, move and discard. A deploy that fails also counts, so you can then run recover
or admit.`;

type CommandLoaders = Readonly<Record<string, () => Promise<Command>>>;

/** The commands under the headings of the help. Only the one that is named is loaded, to start faster. */
const COMMANDS: Readonly<Record<string, CommandLoaders>> = {
  'Prepare a deploy': {
    init: async () => (await import('./init/init.js')).initCommand(),
    check: async () => (await import('./check.js')).checkCommand(),
    policy: async () => (await import('./policy.js')).policyCommand(),
    images: async () => (await import('./images.js')).imagesCommand(),
    bundle: async () => (await import('./bundle/bundle.js')).bundleCommand(),
    certificates: async () => (await import('./certificates/certificates.js')).certificatesCommand(),
  },
  'Inspect and connect': {
    status: async () => (await import('./status.js')).statusCommand(),
    alerts: async () => (await import('./alerts.js')).alertsCommand(),
    logs: async () => (await import('./logs.js')).logsCommand(),
    versions: async () => (await import('./versions.js')).versionsCommand(),
    connect: async () => (await import('./connect.js')).connectCommand(),
    cli: async () => (await import('./cli.js')).cliCommand(),
    support: async () => (await import('./support.js')).supportCommand(),
    'export-monitoring': async () => (await import('./export-monitoring.js')).exportMonitoringCommand(),
  },
  Maintain: {
    restart: async () => (await import('./restart.js')).restartCommand(),
    reboot: async () => (await import('./reboot.js')).rebootCommand(),
    replace: async () => (await import('./replace/replace.js')).replaceCommand(),
    rotate: async () => (await import('./replace/rotate.js')).rotateCommand(),
    'switch-over': async () => (await import('./switch-over.js')).switchOverCommand(),
    drill: async () => (await import('./drill.js')).drillCommand(),
    repair: async () => (await import('./repair.js')).repairCommand(),
  },
  'Back up and recover': {
    backup: async () => (await import('./backup/backup.js')).backupCommand(),
    restore: async () => (await import('./backup/restore.js')).restoreCommand(),
    recover: async () => (await import('./recover.js')).recoverCommand(),
    admit: async () => (await import('./admit.js')).admitCommand(),
  },
  'Manage the Terraform state': {
    adopt: async () => (await import('./state/adopt.js')).adoptCommand(),
    move: async () => (await import('./state/move.js')).moveCommand(),
    discard: async () => (await import('./discard/discard.js')).discardCommand(),
  },
};

async function main(): Promise<void> {
  const program = new Command('cdktf-brokers')
    .usage('COMMAND [--help]')
    .addHelpText('after', MORE)
    .configureHelp({ subcommandTerm: (each) => each.name() })
    .exitOverride();
  const all = Object.entries(COMMANDS).flatMap(([heading, commands]) =>
    Object.entries(commands).map(([name, load]) => ({ heading, name, load })),
  );
  const named = all.filter(({ name }) => name === process.argv[2]);
  // The program's option would hide a command's own --version.
  if (named.length === 0) program.version(readVersion());
  for (const { heading, load } of named.length > 0 ? named : all) {
    const each = (await load()).helpGroup(`${heading}:`);
    program.addCommand(
      each.exitOverride().showHelpAfterError(`Usage: cdktf-brokers ${each.name()} ${each.usage()}`),
    );
  }
  await program.commandsGroup('Help:').helpCommand(true).parseAsync();
}

function readVersion(): string {
  const manifest = readFileSync(join(__dirname, '../../../package.json'), 'utf8');
  return (JSON.parse(manifest) as { readonly version: string }).version;
}

// A reader such as `head` may close the pipe. The command must not stop halfway because of that.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error;
});

prefixPrintedCommands();
main().catch((error: unknown) => {
  if (error instanceof CommanderError) {
    process.exitCode = error.exitCode === 0 ? 0 : WRONG_USAGE;
    return;
  }
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = error instanceof UsageError || error instanceof ValidationError ? WRONG_USAGE : 1;
});
