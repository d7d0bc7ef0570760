#!/usr/bin/env node
/** The program `cdktf-brokers`. Its first argument chooses the command. */
import { Command, CommanderError } from 'commander';
import { ValidationError } from '../core/model/errors';
import { admitCommand } from './admit';
import { adoptCommand } from './adopt';
import { alertsCommand } from './alerts';
import { backupCommand } from './backup';
import { bundleCommand } from './bundle';
import { certificatesCommand } from './certificates';
import { checkCommand } from './check';
import { cliCommand } from './cli';
import { connectCommand } from './connect';
import { discardCommand } from './discard';
import { drillCommand } from './drill';
import { exportMonitoringCommand } from './export-monitoring';
import { imagesCommand } from './images';
import { initCommand } from './init';
import { logsCommand } from './logs';
import { moveCommand } from './move';
import { policyCommand } from './policy';
import { rebootCommand } from './reboot';
import { recoverCommand } from './recover';
import { repairCommand } from './repair';
import { replaceCommand } from './replace';
import { restartCommand } from './restart';
import { restoreCommand } from './restore';
import { rotateCommand } from './rotate';
import { statusCommand } from './status';
import { supportCommand } from './support';
import { switchOverCommand } from './switch-over';
import { UsageError } from './usage';
import { versionsCommand } from './versions';

const WRONG_USAGE = 2;
const MORE = `
Run these in the folder of cdktf.json. On Alibaba Cloud they need the same credentials as a deploy.
Exit code: 0 done, 1 failed, 2 wrong usage, 3 status found a difference.`;

const program = new Command('cdktf-brokers')
  .usage('COMMAND [--help]')
  .addHelpText('after', MORE)
  .configureHelp({ subcommandTerm: (each) => each.name() })
  .exitOverride();
for (const each of [
  initCommand(),
  checkCommand(),
  policyCommand(),
  discardCommand(),
  statusCommand(),
  versionsCommand(),
  alertsCommand(),
  logsCommand(),
  cliCommand(),
  connectCommand(),
  restartCommand(),
  rebootCommand(),
  replaceCommand(),
  rotateCommand(),
  switchOverCommand(),
  drillCommand(),
  repairCommand(),
  recoverCommand(),
  backupCommand(),
  restoreCommand(),
  adoptCommand(),
  moveCommand(),
  admitCommand(),
  supportCommand(),
  imagesCommand(),
  bundleCommand(),
  certificatesCommand(),
  exportMonitoringCommand(),
])
  program.addCommand(
    each.exitOverride().showHelpAfterError(`Usage: cdktf-brokers ${each.name()} ${each.usage()}`),
  );

program.parseAsync().catch((error: unknown) => {
  if (error instanceof CommanderError) {
    process.exitCode = error.exitCode === 0 ? 0 : WRONG_USAGE;
    return;
  }
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = error instanceof UsageError || error instanceof ValidationError ? WRONG_USAGE : 1;
});
