import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DockerCommand } from '../../../../lib/rollout/agent/engine/docker-command';
import { Engine } from '../../../../lib/rollout/agent/engine/engine';
import { queryStatus, Questions, StatusReply } from '../../../../lib/rollout/agent/health/status-query';
import { AGENT_GROUP } from '../../../docker/fake-engine';

const MISSING = `${__filename}.missing`;
const BY_CONDITION: Questions = Object.fromEntries(
  (['running', 'healthy', 'current'] as const).map((when) => [
    when,
    { command: ['true'], limitSeconds: 9, when },
  ]),
);

/** Runs the query on this computer. @param ready the shell command of the health check */
function query(
  ready: string,
  { paths = [__filename], started = '/', unapplied = MISSING, questions = BY_CONDITION } = {},
): Promise<StatusReply> {
  const exec: Engine['exec'] = (_, command, { input } = {}) => {
    const [program = '', ...args] = command.map((each) =>
      each.replace('/run/brokers/started', started).replace('/run/brokers/unapplied', unapplied),
    );
    const { status, stdout, stderr } = spawnSync(program, args, { encoding: 'utf8', input });
    return Promise.resolve({ code: status ?? 1, stdout, stderr });
  };
  const service = AGENT_GROUP.hosts[0]?.services[0];
  assert(service);
  const declared = { ...service, operations: { ready: ['sh', '-c', ready, 'ready'] } };
  const files = paths.map((to) => ({ to, text: readFileSync(__filename, 'utf8'), mode: 0o644 }));
  const engine = Object.assign(new DockerCommand(), { exec });
  return queryStatus({ engine, container: 'app', declared }, files, {
    without: [],
    peers: ['mq-1', 'mq-10'],
    questions,
  });
}

describe('the status query of a container', () => {
  it.each([
    { ready: 'true', differing: [], asked: ['running', 'healthy', 'current'] },
    { ready: 'true', differing: [MISSING], asked: ['running', 'healthy'] },
    { ready: 'false', differing: [], asked: ['running'] },
  ])('asks only the questions for $asked', async ({ ready, differing, asked }) => {
    const { status, answers } = await query(ready, { paths: [__filename, ...differing] });
    expect(status.differing).toEqual(differing);
    expect(status.configuration).toHaveLength(8);
    expect(Object.keys(BY_CONDITION).filter((name) => name in answers)).toEqual(asked);
  });

  it.each([
    [undefined, undefined],
    ['', 'change'],
    ['restart /etc/app.conf\n', 'change'],
    ['restart /etc/app.conf\nrestart app\n', 'restart'],
  ])('finds what is unfinished in the list %j', async (list, unfinished) => {
    const folder = mkdtempSync(join(tmpdir(), 'unapplied-'));
    onTestFinished(() => {
      rmSync(folder, { recursive: true });
    });
    const unapplied = join(folder, 'list');
    if (list !== undefined) writeFileSync(unapplied, list);
    expect((await query('true', { unapplied })).status.unfinished).toBe(unfinished);
  });

  it('repeats a failed health check without the peer that it mentions', async () => {
    const { checks } = await query('[ "$3" = mq-10 ] || ! printf "cause: cut\\nmisses rabbit@mq-10" >&2');
    expect(checks).toEqual([
      { without: [], problem: 'misses rabbit@mq-10', causes: [{ name: 'cut' }] },
      { without: ['mq-10'] },
    ]);
  });

  it.each([
    ['starting', 'false', MISSING],
    ['unresponsive', 'exit 124', '/'],
  ])('finds the cause %s', async (name, ready, started) => {
    expect((await query(ready, { started })).checks).toMatchObject([{ causes: [{ name }] }]);
  });

  it.each([1, 20_000])(
    'passes %i lines of input as they are, and returns the whole result',
    async (lines) => {
      const input = `'$(x)' \\n 队列\n`.repeat(lines);
      const command = ['sh', '-c', 'cat; echo why >&2; exit 3'];
      const { answers } = await query('true', {
        questions: { echo: { command, input, limitSeconds: 9, when: 'running' } },
      });
      expect(answers['echo']).toEqual({ code: 3, stdout: input, stderr: 'why' });
    },
  );

  it('ends a question at its time limit, and asks the next', async () => {
    const slow = { command: ['sleep', '60'], limitSeconds: 0.1, when: 'running' } as const;
    const { answers } = await query('true', { questions: { slow, ...BY_CONDITION } });
    expect(answers).toMatchObject({
      slow: { code: 124, stderr: 'no answer within 0.1 s' },
      current: { code: 0 },
    });
  });
});
