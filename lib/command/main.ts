#!/usr/bin/env node
/** The program `cdktf-brokers`. Its first argument chooses the command. */
import { Command, CommanderError } from 'commander';
import { ValidationError } from '../core/model/errors';
import { UsageError } from './usage';

const WRONG_USAGE = 2;
const MORE = `
Run these in the folder of cdktf.json. On Alibaba Cloud they need the same credentials as a deploy.
Exit code: 0 done, 1 failed, 2 wrong usage, 3 status found a difference.`;

/** The commands in the order of the help. Only the one that is named is loaded, to start faster. */
const COMMANDS: Readonly<Record<string, () => Promise<Command>>> = {
  init: async () => (await import('./init.js')).initCommand(),
  check: async () => (await import('./check.js')).checkCommand(),
  policy: async () => (await import('./policy.js')).policyCommand(),
  discard: async () => (await import('./discard.js')).discardCommand(),
  status: async () => (await import('./status.js')).statusCommand(),
  versions: async () => (await import('./versions.js')).versionsCommand(),
  alerts: async () => (await import('./alerts.js')).alertsCommand(),
  logs: async () => (await import('./logs.js')).logsCommand(),
  cli: async () => (await import('./cli.js')).cliCommand(),
  connect: async () => (await import('./connect.js')).connectCommand(),
  restart: async () => (await import('./restart.js')).restartCommand(),
  reboot: async () => (await import('./reboot.js')).rebootCommand(),
  replace: async () => (await import('./replace.js')).replaceCommand(),
  rotate: async () => (await import('./rotate.js')).rotateCommand(),
  'switch-over': async () => (await import('./switch-over.js')).switchOverCommand(),
  drill: async () => (await import('./drill.js')).drillCommand(),
  repair: async () => (await import('./repair.js')).repairCommand(),
  recover: async () => (await import('./recover.js')).recoverCommand(),
  backup: async () => (await import('./backup.js')).backupCommand(),
  restore: async () => (await import('./restore.js')).restoreCommand(),
  adopt: async () => (await import('./adopt.js')).adoptCommand(),
  move: async () => (await import('./move.js')).moveCommand(),
  admit: async () => (await import('./admit.js')).admitCommand(),
  support: async () => (await import('./support.js')).supportCommand(),
  images: async () => (await import('./images.js')).imagesCommand(),
  bundle: async () => (await import('./bundle.js')).bundleCommand(),
  certificates: async () => (await import('./certificates.js')).certificatesCommand(),
  'export-monitoring': async () => (await import('./export-monitoring.js')).exportMonitoringCommand(),
};

async function main(): Promise<void> {
  const program = new Command('cdktf-brokers')
    .usage('COMMAND [--help]')
    .addHelpText('after', MORE)
    .configureHelp({ subcommandTerm: (each) => each.name() })
    .exitOverride();
  const all = Object.entries(COMMANDS);
  const named = all.filter(([name]) => name === process.argv[2]);
  for (const each of await Promise.all((named.length > 0 ? named : all).map(([, load]) => load())))
    program.addCommand(
      each.exitOverride().showHelpAfterError(`Usage: cdktf-brokers ${each.name()} ${each.usage()}`),
    );
  await program.parseAsync();
}

main().catch((error: unknown) => {
  if (error instanceof CommanderError) {
    process.exitCode = error.exitCode === 0 ? 0 : WRONG_USAGE;
    return;
  }
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = error instanceof UsageError || error instanceof ValidationError ? WRONG_USAGE : 1;
});
