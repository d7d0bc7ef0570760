import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { LIBRARY_FOLDER } from '../../../../lib/core/folder';
import { commandOf, listTree } from '../../../e2e/support/process-tree';

/** Restarts two hosts under a lock, or runs a long command. A stop lasts until the file `go` exists. */
const AGENT = `
const load = (name) => require(${JSON.stringify(resolve('dist/lib/rollout'))} + '/' + name);
const run = require('util').promisify(require('child_process').exec);
const log = (line) => require('fs').appendFileSync('log', line + '\\n');
const { IO } = load('agent/process/console');
load('agent/process/agent-process').runAgentProcess((action) => {
  const store = {
    exchange: async (own) => {
      if (own.isCancelled) log('cancelled');
      return action === 'wait' ? [own, { ...own, id: 'other', computer: 'other' }] : [own];
    },
    remove: async () => log('released'),
  };
  return new (load('lock/lock').Lock)('prod', [store], IO).hold({}, async () => {
    if (action === 'build') await run('echo building >>log; sleep 60');
    if (['continue', 'terminate', 'prepare'].includes(action)) {
      // Like Docker, it runs commands outside of the agent's process group.
      const exec = (_, [program, ...args]) => new Promise((resolve) =>
        require('child_process').spawn('env', [...(program.endsWith('terminable') ? ['sh'] : []), program.replace(/.*(terminable)/, ${JSON.stringify(join(LIBRARY_FOLDER, 'core/node/$1.sh'))}), ...args], { detached: true, stdio: 'ignore' })
          .on('exit', (code) => resolve({ code, stdout: '', stderr: '' })));
      const member = (host) => ({ host, engine: { exec }, isUnreachable: true });
      const leaveCommand = ['sh', '-c', 'echo moving >>log; while test -e log && ! test -e go; do sleep 0.05; done; test ! -e go || echo moved >>log'];
      const options = action === 'prepare' ? { prepareLeaveCommand: leaveCommand } : { leaveOnCancel: action };
      const group = { leaveCommand, ...options, commandService: 's', hosts: [{ name: 'a', services: [{ name: 's', scripts: [] }] }] };
      await load('agent/service/leave').takeOut(group, [member('a')], [member('b')]);
    }
    for (const host of ['a', 'b'])
      await load('rules/safe-point').disrupt(async () => {
        await run('echo stopped >>log; while test -e log && ! test -e go; do sleep 0.05; done');
        process.stdout.write('starting\\n');
        await IO.pause(20);
        log('started ' + host);
      });
  });
});`;
/** Starts a provisioner as Terraform does, and kills it on a cancel. */
const TERRAFORM = `
const child = require('child_process').spawn('/bin/sh', ['-c', process.argv[1]]);
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(+child.kill('SIGKILL')));`;
const WAIT = { timeout: 20_000 };

async function start(command: string) {
  const cwd = mkdtempSync(join(tmpdir(), 'agent-'));
  onTestFinished(() => {
    rmSync(cwd, { recursive: true });
  });
  writeFileSync(join(cwd, 'main.js'), AGENT);
  const { pid = NaN } = spawn(process.execPath, ['-e', TERRAFORM, command], { cwd, detached: true });
  await vi.waitUntil(() => existsSync(join(cwd, 'log')), WAIT);
  const processes = listTree(pid);
  return {
    pid,
    cwd,
    readLog: () => readFileSync(join(cwd, 'log'), 'utf8').trim().split('\n'),
    awaitExit: () => vi.waitUntil(() => processes.every((each) => commandOf(each) === ''), WAIT),
  };
}

describe.each(['node main.js ACTION; exit', 'exec node main.js ACTION'])(
  'an agent run as %s',
  { timeout: 60_000 },
  (command) => {
    it.each([
      ['SIGINT', 'the process group'],
      ['SIGKILL', 'the process group'],
      ['SIGTERM', 'Terraform'],
      ['SIGKILL', 'Terraform'],
    ])('finishes one host and releases the lock after %s to %s', async (signal, target) => {
      const { pid, cwd, readLog, awaitExit } = await start(command.replace('ACTION', 'roll-out'));
      process.kill(target === 'Terraform' ? pid : -pid, signal);
      await vi.waitUntil(() => readLog().includes('cancelled'), WAIT);
      writeFileSync(join(cwd, 'go'), '');
      await awaitExit();
      expect(readLog()).toEqual(['stopped', 'cancelled', 'started a', 'released']);
    });

    it.each(['build', 'wait'])('ends at once during a %s, with its child processes', async (action) => {
      const { pid, readLog, awaitExit } = await start(command.replace('ACTION', action));
      process.kill(pid, 'SIGKILL');
      await awaitExit();
      expect(readLog().at(-1)).toBe('released');
    });
  },
);

it.for([
  ['continue', ['moving', 'released', 'moved']],
  ['terminate', ['moving', 'released']],
  ['prepare', ['moving', 'released']],
] as const)(
  'a cancel releases the lock during a leave that is to %s',
  { timeout: 60_000 },
  async ([action, log]) => {
    const { pid, cwd, readLog, awaitExit } = await start(`exec node main.js ${action}`);
    process.kill(-pid, 'SIGINT');
    await vi.waitUntil(() => readLog().includes('released'), WAIT);
    if (action === 'continue') writeFileSync(join(cwd, 'go'), '');
    await awaitExit();
    expect(readLog()).toEqual(log);
  },
);
