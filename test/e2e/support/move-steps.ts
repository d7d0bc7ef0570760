import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { CommandResult } from '../../../scripts/command';
import type { MovedSettings } from '../apps/moved';
import { ask } from '../valkey/replication';
import { Deployment } from './deployment';
import { succeeding } from './first-project';
import { joinLines } from './terraform-output';

const ALL = ['hosts', 'cache'];

async function expectFailure(ending: Promise<CommandResult>, text: string): Promise<void> {
  const { code, output } = await ending;
  expect([code, joinLines(output)]).toEqual([1, expect.stringContaining(text)]);
}

/**
 * Defines the steps of docs/composition.md that move a running cluster into a wrapper and to another stack.
 */
export function defineMoveSteps(deployment: Deployment<MovedSettings>): void {
  let first: { readonly password: string; readonly addresses: readonly string[] };
  let runIds: readonly string[];
  const askEach = (...command: readonly string[]): readonly Promise<unknown>[] =>
    first.addresses.map((host) =>
      ask({ host, port: 6379, username: 'app', password: first.password }, ...command),
    );
  const listRunIds = async (): Promise<readonly string[]> =>
    (await Promise.all(askEach('INFO', 'server'))).join().match(/run_id:\w+/g) ?? [];
  const deployAll = (): Promise<CommandResult> => deployment.cdktf('deploy', '*', '--auto-approve');
  const move = (): Promise<CommandResult> => deployment.brokers('move', 'local', 'brokers', '--yes');

  /** Expects both a deploy and a diff to print `reason`. */
  async function expectRejection(stack: string, reason: string): Promise<void> {
    await expectFailure(deployAll(), reason);
    await expectFailure(deployment.cdktf('diff', stack), reason);
  }

  it('deploys the cluster beside a resource of the user', async () => {
    await deployment.mustApply();
    first = await deployment.outputs();
    await Promise.any(askEach('SET', 'kept', 'yes'));
    runIds = await listRunIds();
    expect(runIds).toHaveLength(3);
  });

  it('rejects a move into a wrapper, and plans no change once it is recorded', async () => {
    deployment.change({ movedTo: 'wrapper' });
    await expectRejection('local', 'call recordMoves');
    deployment.change({ recorded: ALL });
    expect((await deployment.plan()).output).toContain('No changes.');
  });

  it('rejects a move to another stack, in cdktf and in Terraform alone', async () => {
    deployment.change({ movedTo: 'stack', recorded: [] });
    await expectRejection('local', 'npx cdktf-brokers move local brokers');
    await expectFailure(deployment.apply(), 'npx cdktf-brokers move local brokers');
  });

  it('transfers no state while a construct is not recorded', async () => {
    const state = readFileSync(deployment.stateFile, 'utf8');
    await expectFailure(move(), 'has nothing that recordMoves lists');
    deployment.change({ recorded: ['hosts'] });
    await expectFailure(move(), 'terraform_data.cache_user-passwords');
    expect(readFileSync(deployment.stateFile, 'utf8')).toBe(state);
  });

  it('moves it with its data and passwords, and restarts nothing', async () => {
    deployment.change({ recorded: ALL });
    expect(await succeeding(move())).toContain('Moved ');
    expect(await succeeding(move())).toContain('Nothing is left to move');
    // Each stack has its own guard of pools. The account is checked again, since the network stays behind.
    expect(await succeeding(deployAll())).not.toMatch(
      /(?<!\(hosts\/Account\/\S+ )(?:must|will) be replaced|(?<!poolPlatforms\)) will be created/,
    );
    expect([await listRunIds(), await Promise.any(askEach('GET', 'kept'))]).toEqual([runIds, 'yes']);
    expect(readFileSync(join(deployment.directory, 'terraform.brokers.tfstate'), 'utf8')).toContain(
      first.password,
    );
    expect(readFileSync(deployment.stateFile, 'utf8')).toContain('stays');
    expect(await succeeding(deployment.cdktf('diff', 'brokers'))).toContain('No changes.');
    await deployment.succeeds('status', 'brokers');
  });

  it('rejects the removal of recordMoves, which would rename the resources', async () => {
    deployment.change({ recorded: [] });
    await expectRejection('brokers', 'call recordMoves');
  });

  it('destroys the cluster from its new stack', async () => {
    deployment.change({ recorded: ALL, isProtected: false });
    await succeeding(deployAll());
    await succeeding(deployment.cdktf('destroy', '*', '--auto-approve'));
    expect(await deployment.leftovers()).toEqual([]);
  });
}
