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

const FOLDER = mkdtempSync(join(tmpdir(), 'status-query-'));
afterAll(() => {
  rmSync(FOLDER, { recursive: true });
});

function writeScript(name: string, text: string): string {
  writeFileSync(join(FOLDER, name), `${text}\n`, { mode: 0o755 });
  return join(FOLDER, name);
}

/** Both run their arguments. The language of the health check decides how the questions are run. */
const HEALTH_CHECKS = {
  shell: writeScript('shell', '#!/bin/sh\nexec "$@"'),
  Python: writeScript(
    'python',
    '#!/usr/bin/env python3\nimport os, sys\nos.execvp(sys.argv[1], sys.argv[1:])',
  ),
};

/** Runs the query on this computer. @param ready the shell command of the health check */
function runQuery(
  program: string,
  ready: string,
  { paths = [program], started = '/', unapplied = MISSING, questions = BY_CONDITION } = {},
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
  const declared = { ...service, operations: { ready: [program, 'sh', '-c', ready, 'ready'] } };
  const files = paths.map((to) => ({ to, text: readFileSync(program, 'utf8'), mode: 0o644 }));
  const engine = Object.assign(new DockerCommand(), { exec });
  return queryStatus({ engine, container: 'app', declared }, files, {
    without: [],
    peers: ['mq-1', 'mq-10'],
    questions,
  });
}

describe.each(Object.entries(HEALTH_CHECKS))('the status query with a health check in %s', (_, program) => {
  const query = runQuery.bind(undefined, program);

  it.each([
    { ready: 'true', differing: [], asked: ['running', 'healthy', 'current'] },
    { ready: 'true', differing: [MISSING], asked: ['running', 'healthy'] },
    { ready: 'false', differing: [], asked: ['running'] },
  ])('asks only the questions for $asked', async ({ ready, differing, asked }) => {
    const { status, answers } = await query(ready, { paths: [program, ...differing] });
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

  it.each([
    ['print("a b"); sys.exit("why")', { code: 1, stdout: 'a b\n', stderr: 'why' }],
    [
      'print(sys.argv[1:], os.environ["SET"], end="")',
      { code: 0, stdout: "['', 'a=b\\n队'] x=y", stderr: '' },
    ],
    ['print(repr(sys.stdin.read()), __name__)', { code: 0, stdout: "'' __main__\n" }],
    [
      'sys.stderr.write("line\\n" * 30000); sys.exit(75)',
      { code: 75, stderr: 'line\n'.repeat(30_000).trim() },
    ],
    ['1 / 0', { code: 1, stderr: expect.stringMatching(/^Traceback .*ZeroDivisionError/s) as string }],
    ['import missing_module', { code: 1, stderr: expect.stringContaining('missing_module') as string }],
    ['os.kill(os.getpid(), 9)', { code: 137 }],
  ])('returns the result of the Python program %s', async (body, result) => {
    const text = `import os, sys\n${body}`;
    const programs = {
      file: [writeScript('question', `#!/usr/bin/env python3\n${text}`)],
      inline: ['python3', '-B', '-c', text],
    };
    const questions = Object.fromEntries(
      Object.entries(programs).map(([name, each]) => [
        name,
        { command: ['env', 'SET=x=y', ...each, '', 'a=b\n队'], limitSeconds: 9, when: 'running' } as const,
      ]),
    );
    const next = { command: ['sh', '-c', 'echo "${SET:-unset}"'], limitSeconds: 9, when: 'running' } as const;
    const { answers } = await query('true', { questions: { ...questions, next } });
    expect(answers).toMatchObject({ file: result, inline: result, next: { code: 0, stdout: 'unset\n' } });
  });

  it('gives code 127 for a program that an earlier release has not installed', async () => {
    const missing = { command: [MISSING], limitSeconds: 9, when: 'running' } as const;
    expect((await query('true', { questions: { missing } })).answers['missing']?.code).toBe(127);
  });
});

it('imports the modules of a Python service once for all its questions, which share no state', async () => {
  writeScript('counted.py', `calls = []\nopen(${JSON.stringify(join(FOLDER, 'imports'))}, "a").write("x")`);
  const script = '#!/usr/bin/env python3\nimport counted\ncounted.calls.append(1)\nprint(counted.calls)';
  const question = { command: [writeScript('counting', script)], limitSeconds: 9, when: 'running' } as const;
  const { answers } = await runQuery(HEALTH_CHECKS.Python, 'true', {
    questions: { a: question, b: question },
  });
  expect([answers['a']?.stdout, answers['b']?.stdout]).toEqual(['[1]\n', '[1]\n']);
  expect(readFileSync(join(FOLDER, 'imports'), 'utf8')).toBe('x');
});
