import { readFileSync } from 'node:fs';
import { queryStatus, Questions, StatusReply } from '../../../../lib/rollout/agent/health/status-query';
import { LocalContainer } from '../local-container';

const MISSING = `${__filename}.missing`;
const NODE = '/opt/brokers/bin/app-node';
const ENTRY_POINTS = {
  shell: `#!/bin/sh
[ "$1" != status ] || { shift && exec /opt/brokers/bin/node-status "$@"; }
shift && exec /opt/brokers/bin/app-question "$@"`,
  Python: '#!/usr/bin/env -S python3 -B\nfrom node_actions import main\nmain({"ask": "app-question"})',
};
const BY_CONDITION: Questions = Object.fromEntries(
  (['running', 'healthy', 'current'] as const).map((when) => [
    when,
    { command: ['true'], limitSeconds: 9, when },
  ]),
);

interface Case {
  readonly paths?: readonly string[];
  readonly questions?: Questions;
  readonly scripts?: Readonly<Record<string, string>>;
  /** Written after the scripts are installed. */
  readonly files?: Readonly<Record<string, string | undefined>>;
}

/** Runs the query on this computer. @param ready the shell command of the health check */
async function runQuery(
  entryPoint: string,
  ready: string,
  { paths = [], questions = BY_CONDITION, scripts, files = {} }: Case = {},
): Promise<StatusReply> {
  const engine = new LocalContainer();
  const service = engine.declare(
    { 'app-node': entryPoint, 'counted.py': 'calls = []\nprint(end="imported ", flush=True)', ...scripts },
    { status: [NODE, 'status'], ready: ['sh', '-c', ready, 'ready'] },
  );
  await engine.install(service);
  for (const [path, text] of Object.entries(files)) engine.write(path, text);
  const text = readFileSync(__filename, 'utf8');
  const declared = [__filename, ...paths].map((to) => ({ to, text, mode: 0o644 }));
  return queryStatus(service, declared, { without: [], peers: ['mq-1', 'mq-10'], questions });
}

describe.each(Object.entries(ENTRY_POINTS))('the status query with an entry point in %s', (_, entryPoint) => {
  const query = runQuery.bind(undefined, entryPoint);

  it.each(['/opt/brokers/bin/install-files', '/opt/brokers/bin/contents'])(
    'finds that the scripts differ if %s does, and still answers',
    async (path) => {
      const { status, checks, answers } = await query('true', { files: { [path]: 'other\n' } });
      expect([status.differing, checks, answers['current']]).toEqual([
        ['scripts'],
        [{ without: [] }],
        undefined,
      ]);
    },
  );

  it.each([
    { ready: 'true', differing: [], asked: ['running', 'healthy', 'current'] },
    { ready: 'true', differing: [MISSING], asked: ['running', 'healthy'] },
    { ready: 'false', differing: [], asked: ['running'] },
  ])('asks only the questions for $asked', async ({ ready, differing, asked }) => {
    const { status, answers } = await query(ready, { paths: differing });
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
    const files = { '/run/brokers/unapplied': list };
    expect((await query('true', { files })).status.unfinished).toBe(unfinished);
  });

  it('repeats a failed health check without the peer that it mentions', async () => {
    const { checks } = await query('[ "$3" = mq-10 ] || ! printf "cause: cut\\nmisses rabbit@mq-10" >&2');
    expect(checks).toEqual([
      { without: [], problem: 'misses rabbit@mq-10', causes: [{ name: 'cut' }] },
      { without: ['mq-10'] },
    ]);
  });

  it.each([
    ['starting', 'false', undefined],
    ['unresponsive', 'exit 124', ''],
  ])('finds the cause %s', async (name, ready, started) => {
    expect((await query(ready, { files: { '/run/brokers/started': started } })).checks).toMatchObject([
      { causes: [{ name }] },
    ]);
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
    const scripts = { 'app-question': `#!/usr/bin/env python3\nimport os, sys\n${body}` };
    const ask = (...command: readonly string[]) => ({ command, limitSeconds: 9, when: 'running' }) as const;
    const questions = {
      first: ask('env', 'SET=x=y', NODE, 'ask', '', 'a=b\n队'),
      next: ask('sh', '-c', 'echo "${SET:-unset}"'),
    };
    const { answers } = await query('true', { scripts, questions });
    expect(answers).toMatchObject({ first: result, next: { code: 0, stdout: 'unset\n' } });
  });
});

it('imports the modules of a Python service once for all its questions, which share no state', async () => {
  const script = '#!/usr/bin/env python3\nimport counted\ncounted.calls.append(1)\nprint(counted.calls)';
  const question = { command: [NODE, 'ask'], limitSeconds: 9, when: 'running' } as const;
  const { answers } = await runQuery(ENTRY_POINTS.Python, 'true', {
    scripts: { 'app-question': script },
    questions: { a: question, b: question },
  });
  expect([answers['a']?.stdout, answers['b']?.stdout]).toEqual(['imported [1]\n', '[1]\n']);
});
