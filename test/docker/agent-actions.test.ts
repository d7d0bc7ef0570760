/** Runs the built Docker agent as Terraform does, with a script in place of the command `docker`. */
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { INPUT_VARIABLE } from '../../lib/rollout/agent/input';
import { run } from '../../scripts/command';
import { ROOT } from '../docs/repository';
import { AGENT_GROUP } from './fake-engine';

const INPUT = {
  stack: 'stack',
  state: 'ours',
  request: 'request.json',
  stateIds: { purpose: 'change', instances: [], owners: ['ours'] },
  platform: AGENT_GROUP,
  portsGroup: AGENT_GROUP,
  groups: [],
  members: ['app-1', 'app-2', 'app-3'],
};
/** An engine with the container app-3, in a network that the state `OWNER` has created. */
const DOCKER = String.raw`#!/bin/sh
echo "$*" >>commands
case "$*" in
  'volume create'*lock*) for name; do :; done && echo "$name" >lock ;;
  'volume ls'*lock*) cat lock ;;
  'network ls'*) echo "$OWNER" ;;
  'ps '*) echo 'app-3 app-3 app' ;;
  inspect*) printf 'app\n{}\n' ;;
esac
`;

/** Resolves to the agent's output, and to its commands that name a container of the group. */
async function runAgent(
  owner: string,
  action: string,
  more = {},
): Promise<{ output: string; commands: string[] }> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'agent-'));
  writeFileSync(join(folder.path, 'docker'), DOCKER, { mode: 0o755 });
  writeFileSync(join(folder.path, INPUT.request), JSON.stringify(AGENT_GROUP));
  const env = {
    ...process.env,
    PATH: `${folder.path}${delimiter}${process.env['PATH']}`,
    OWNER: owner,
    [INPUT_VARIABLE]: JSON.stringify({ ...INPUT, ...more }),
  };
  const agent = join(ROOT, 'dist/lib/docker/agent/main.js');
  const { output } = await run(process.execPath, [agent, action], { cwd: folder.path, env });
  const commands = readFileSync(join(folder.path, 'commands'), 'utf8').split('\n');
  return { output, commands: commands.filter((line) => /^(?!inspect).* app-\d/.test(line)) };
}

describe.each(['leave', 'remove', 'remove-others', 'remove-platform', 'unpublish'])('%s', (action) => {
  it('removes a container of its own state', async () => {
    const { commands, output } = await runAgent('ours', action);
    expect(commands, output).toContainEqual(expect.stringMatching(/^rm /));
  });

  it('does nothing after another state has taken the deployment over', async () => {
    expect(await runAgent('theirs', action)).toEqual({
      output: expect.stringContaining('belongs to another Terraform state') as string,
      commands: [],
    });
  });
});

it('a command runs only on the containers of its own state', async () => {
  const operation = { operation: { command: 'run', args: ['true'], limitSeconds: 5 } };
  expect(await runAgent('theirs', 'operate', operation)).toEqual({
    output: expect.stringContaining('may belong to another project') as string,
    commands: [],
  });
  expect((await runAgent('ours', 'operate', operation)).commands).toContainEqual(
    expect.stringMatching(/^exec /),
  );
});
