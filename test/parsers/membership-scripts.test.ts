import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { nodeScript } from '../../lib/core/node/script';
import { must, run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { until } from './proxy-container';

const NAME = `e2e-membership-${process.pid}`;
const { rabbitmq: IMAGE } = engineImages();
const BIN = '/opt/brokers/bin';
const SCRIPTS = ['declared', 'drain', 'leave', 'may-stop', 'members', 'ready', 'settle', 'streams'].map(
  (name) => `rabbitmq-${name}`,
);

/**
 * Stands in for the tools of a broker, which fail or refuse in their own time only.
 * @param answers a body of `case "$*" in`
 * @param declared lines of `/etc/brokers/cluster`
 * @param accepts whether hosts accept connections, by the arguments of `rabbitmq-health`
 */
async function tools(answers: string, declared = ['khepri', 'rabbit@n-1'], accepts = 'true'): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), 'brokers-membership-'));
  const files = {
    [`${BIN}/rabbitmq-cli`]: `#!/bin/bash\necho "$*" >>/tmp/calls\ncase "$*" in\n${answers}\nesac\n`,
    [`${BIN}/rabbitmq-eval`]: `#!/bin/bash\nexec ${BIN}/rabbitmq-cli eval "$@"\n`,
    [`${BIN}/rabbitmq-health`]: `#!/bin/bash\n${accepts}\n`,
    ...Object.fromEntries(SCRIPTS.map((name) => [`${BIN}/${name}`, nodeScript(name).text])),
    '/etc/brokers/cluster': declared.map((line) => `${line}\n`).join(''),
    '/tmp/calls': '',
    '/run/brokers/.keep': '',
  };
  try {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), text, { mode: 0o755 });
    }
    await must('docker', 'cp', `${root}/.`, `${NAME}:/`);
  } finally {
    rmSync(root, { recursive: true });
  }
}

/** Runs a script of a node; its minute is over at the first refusal when `hurried`. */
const script = (name: string, args: readonly string[], hurried = false): ReturnType<typeof run> =>
  scriptWith([`SECONDS=${hurried ? 61 : 0}`], name, args);
const scriptWith = (
  variables: readonly string[],
  name: string,
  args: readonly string[] = [],
): ReturnType<typeof run> =>
  run('docker', ['exec', ...variables.map((each) => `--env=${each}`), NAME, `${BIN}/${name}`, ...args]);
const calls = async (): Promise<string[]> =>
  (await must('docker', 'exec', NAME, 'cat', '/tmp/calls')).split('\n');

beforeAll(async () => {
  const options = ['--detach', '--init', '--name', NAME, '--network', 'none', '--entrypoint', 'sleep'];
  const own = ['--env', 'RABBITMQ_NODENAME=rabbit@n-1'];
  await must('docker', 'run', ...options, ...own, IMAGE, '600');
});

afterAll(async () => {
  await must('docker', 'rm', '--force', '--volumes', NAME);
});

describe('rabbitmq-members', () => {
  const toolCalls = async (): Promise<string[]> =>
    (await calls()).filter((call) => call.startsWith('rabbitmq-queues'));

  it.each([
    ['grow', ['rabbit@n-1', 'rabbit@n-2']],
    ['shrink', ['rabbit@n-2']],
  ])('asks no tool to %s where no queue needs it', async (action, nodes) => {
    await tools('eval*) echo false ;;');
    const answer = await script('rabbitmq-members', [action, ...nodes]);
    expect(answer).toMatchObject({ code: 0, output: '' });
    expect(await toolCalls()).toEqual([]);
  });

  it('fails when the tool fails, and says why', async () => {
    await tools("*) echo 'Error: this node is gone' >&2; exit 69 ;;");
    const failed = await script('rabbitmq-members', ['grow', 'rabbit@n-1'], true);
    expect(failed.code).toBe(1);
    expect(failed.output).toMatch(/^a minute was not enough to grow all quorum queues: .*this node is gone/);
  });

  it.each([
    ['as 4.0.5 tells it', "printf '/\\tq\\t1\\terror: cluster_change_not_permitted\\n'"],
    ['as 3.10.8 tells it', "printf 'error: cluster_change_not_permitted'; printf '/\\tq\\t1\\tok\\n'"],
  ])('asks again where a queue refused, %s', async (_, refusal) => {
    // 3.10.8 shows no refusal to who asks for errors only; see rabbitmq-server pull request 6601.
    await tools(
      `eval* | *--errors-only*) ;;\n*) [ -e /tmp/asked ] && rm /tmp/asked || { touch /tmp/asked; ${refusal}; } ;;`,
    );
    const answer = await script('rabbitmq-members', ['grow', 'rabbit@n-1']);
    expect(answer).toMatchObject({ code: 0, output: '' });
    expect(await toolCalls()).toHaveLength(2);
  });

  it('asks a node itself for which queues get members, since 3.10.8 passes over one that is down', async () => {
    await tools("*'--node rabbit@n-2'*) echo 'Error: not running' >&2; exit 64 ;;");
    expect(await script('rabbitmq-members', ['grow', 'rabbit@n-1', 'rabbit@n-2'], true)).toMatchObject({
      code: 1,
    });
  });

  it('asks this node for which queues lose members, since the other one may be gone', async () => {
    await tools('*) ;;');
    expect(await script('rabbitmq-members', ['shrink', 'rabbit@n-2'])).toMatchObject({ code: 0, output: '' });
    expect(await toolCalls()).toEqual(['rabbitmq-queues --silent shrink rabbit@n-2']);
  });

  it('asks once where every queue took its member', async () => {
    await tools("*) printf '/\\tq\\t2\\tok\\n' ;;");
    const answer = await script('rabbitmq-members', ['grow', 'rabbit@n-1', 'rabbit@n-2']);
    expect(answer).toMatchObject({ code: 0, output: '' });
    expect(await toolCalls()).toHaveLength(2);
  });
});

describe('rabbitmq-leave', () => {
  /** Answers to what is evaluated on a broker, in that order. */
  const answers = ({
    held = "printf '{true}\\n'",
    copied = 'echo yes',
    streams = 'printf \'[{<<"/">>,<<"s">>}]\\n\'',
    stopped = "printf 'stopped\\nok\\n'",
  } = {}): string =>
    [
      `*'info(Q, [messages])'*) ${held} ;;`,
      `*add_replica*' case '*) ${copied} ;;`,
      `*delete_replica*) ${streams} ;;`,
      `*sys:suspend*) ${stopped} ;;`,
    ].join('\n');
  const timedOut = "echo 'Error: operation timed out' >&2; exit 75";
  const FORGETS = 'rabbitmqctl --quiet forget_cluster_node rabbit@n-2';

  it.each([
    ['what its classic queues hold', answers({ held: timedOut })],
    ['its streams', answers({ streams: timedOut })],
  ])('keeps a node when the broker does not tell %s', async (_, broker) => {
    await tools(broker);
    const answer = await script('rabbitmq-leave', ['n-2']);
    expect(answer.code).toBe(75);
    expect(answer.output).toContain('operation timed out');
    expect((await calls()).filter((call) => /drain|rabbit:stop|forget/.test(call))).toEqual([]);
  });

  it.each([
    ['n-2 still holds 1 messages', 3],
    ['n-3 still holds 1 messages', 3],
    ['false', 0],
  ])('touches nothing when the broker says "%s"', async (told, code) => {
    await tools(answers({ held: `printf '${told}\\n{true}\\n'` }));
    const answer = await script('rabbitmq-leave', ['n-2', 'n-3']);
    expect(answer).toMatchObject({
      code,
      output: code === 0 ? 'n-2 is not a member any more\n' : `${told}\n`,
    });
    const made = (await calls()).filter((call) => /^(rabbitmq|eval)/.test(call));
    expect(made).toEqual(['eval ']);
  });

  it('keeps a node whose streams the others have not copied yet', async () => {
    await tools(answers({ copied: 'echo incomplete' }));
    const answer = await script('rabbitmq-leave', ['n-2']);
    expect(answer).toMatchObject({ code: 3, output: 'n-2 stays a member: incomplete\n' });
    expect((await calls()).filter((call) => /shrink|delete_replica|drain|forget/.test(call))).toEqual([]);
  });

  it('takes replicas away before the node is forgotten, and notes there that it was', async () => {
    await tools(answers());
    expect(await script('rabbitmq-leave', ['n-2'])).toMatchObject({
      code: 0,
      output: 'n-2 has left the cluster\n',
    });
    const made = await calls();
    const steps = [
      /shrink rabbit@n-2/,
      /delete_replica/,
      /drain\(\)\. rabbit@n-2/,
      /rabbit:stop/,
      /forget_/,
      /forgotten/,
    ];
    const order = steps.map((step) => made.findIndex((call) => step.test(call)));
    expect(order).not.toContain(-1);
    expect(order).toEqual([...order].sort((one, other) => one - other));
  });

  it.each([
    ['it got a message meanwhile', "printf 'it got 1 messages\\nok\\n'", 'it got 1 messages'],
    ['it does not tell', "echo 'Error: no answer' >&2; exit 69", 'it does not tell what its classic queues'],
  ])('gives a node everything back when %s', async (_, stopped, told) => {
    await tools(answers({ stopped }));
    const answer = await script('rabbitmq-leave', ['n-2']);
    expect(answer.code).toBe(3);
    expect(answer.output).toContain(`n-2 stays a member: ${told}`);
    const made = await calls();
    const [drained, revived] = ['drain', 'revive'].map((action) =>
      made.indexOf(`eval ok = rabbit_maintenance:${action}(). rabbit@n-2`),
    );
    expect(drained).toBeGreaterThan(0);
    expect(revived).toBeGreaterThan(drained ?? 0);
    expect(made.join('\n')).toMatch(/add_replica\(.*'rabbit@n-2'\).* <- \[\{<<"\/">>,<<"s">>\}\]/);
    expect(made.at(-1)).toBe('rabbitmq-queues --silent --node rabbit@n-2 grow rabbit@n-2 all');
    expect(made).not.toContain(FORGETS);
  });

  it('forgets a node that is down as it is', async () => {
    await tools(answers({ held: "printf '{false}\\n'" }));
    expect(await script('rabbitmq-leave', ['n-2'])).toMatchObject({
      code: 0,
      output: 'n-2 has left the cluster\n',
    });
    const made = await calls();
    expect(made).toContain(FORGETS);
    expect(made.join('\n')).not.toMatch(/shrink|drain|rabbit:stop/);
  });

  it('waits for one that a killed deploy has left, and not for ever', async () => {
    await tools(answers());
    const lock = '/run/brokers/leave.lock';
    const holds = `exec flock ${lock} sleep 599`;
    await must('docker', 'exec', '--detach', NAME, 'sh', '-c', holds);
    const held = ['exec', NAME, 'sh', '-c', `test -e ${lock} && ! flock --nonblock ${lock} true`];
    await until('the lock is held', 10, async () => (await run('docker', held)).code === 0);
    const impatient = `sed -i 's/--timeout [0-9]*/--timeout 1/' ${BIN}/rabbitmq-leave`;
    await must('docker', 'exec', NAME, 'sh', '-c', impatient);
    expect(await script('rabbitmq-leave', ['n-2'])).toMatchObject({
      code: 3,
      output: 'another host has been leaving for 15 minutes: try again\n',
    });
    expect(await calls()).toEqual(['']);
    await must('docker', 'exec', NAME, 'pkill', '-f', 'sleep 599');
  });
});

describe('rabbitmq-ready', () => {
  const HOSTS = ['n-1', 'n-2', 'n-3'];
  const DECLARED = ['khepri', ...HOSTS.map((host) => `rabbit@${host}`)];

  const RUNNING = HOSTS.map((host) => `running rabbit@${host}`);
  const MISSING = RUNNING.slice(0, 2);

  /** Answers with `facts` about a broker of 4.0.5, one a line. */
  const view = (...facts: readonly string[]): string =>
    `*cli_cluster_status*) printf '${[...facts, 'version 4.0.5', 'ok', ''].join('\\n')}' ;;`;

  it('serves where nothing is wrong', async () => {
    await tools(view(...RUNNING), DECLARED);
    expect(await script('rabbitmq-ready', ['--wait', '1'])).toMatchObject({ code: 0, output: '' });
  });

  it.each<[string, string[], string[], string]>([
    ['is missing', MISSING, ['n-3'], 'sees 2 of 3 nodes, not rabbit@n-3'],
    [
      'has an alarm',
      [...RUNNING, 'alarm rabbit@n-3: no disk'],
      ['n-3'],
      'has an alarm, so that publishers are blocked: rabbit@n-3: no disk',
    ],
    ['is in maintenance', [...RUNNING, 'maintenance rabbit@n-3'], ['n-3'], 'has rabbit@n-3 in maintenance'],
    ['is a RAM node', [...RUNNING, 'ram rabbit@n-3'], ['n-3'], 'n-3 is a ram node, declared is disc'],
    [
      'is cut off',
      [
        ...RUNNING,
        ...['n-1 rabbit@n-3', 'n-3 rabbit@n-1', 'n-3 rabbit@n-2'].map((pair) => `partition rabbit@${pair}`),
      ],
      ['n-3'],
      'reports a network partition',
    ],
    [
      'is not declared',
      [...RUNNING, 'running rabbit@n-4'],
      ['n-4'],
      'sees nodes that are not declared: rabbit@n-4',
    ],
    [
      'is missing, as another one is',
      RUNNING.slice(0, 1),
      ['n-2', 'n-3'],
      'sees 1 of 3 nodes, not rabbit@n-2, rabbit@n-3',
    ],
  ])('tells that a host %s, unless that one does not count', async (_, facts, hosts, told) => {
    await tools(view(...facts), DECLARED);
    const strict = await script('rabbitmq-ready', ['--wait', '1']);
    expect(strict).toMatchObject({ code: 1 });
    expect(strict.output).toContain(told);
    const without = hosts.flatMap((host) => ['--without', host]);
    for (const args of [without, [...without, '--explain'], ['--wait', '1', ...without]]) {
      expect(await script('rabbitmq-ready', args)).toMatchObject({ code: 0, output: '' });
    }
  });

  it.each([
    ['rabbit@n-3', 'true', [], /^1 runs no member of the stream log in vhost \/: /],
    ['rabbit@n-3', 'true', ['--without', 'n-3'], /^1 runs no member/],
    ['rabbit@n-3', '[[ ${1:-} != n-3 ]]', ['--without', 'n-3'], /^0 $/],
    ['none', 'true', [], /^1 sees no leader of the stream log in vhost \/$/m],
    ['none', 'true', ['--without', 'n-2'], /^0 $/],
  ])('tells of a stream that lacks its member, led by %s, %s, %j', async (leader, accepts, args, told) => {
    const folder = '/var/lib/rabbitmq/mnesia/n-1/stream/log';
    await must('docker', 'exec', NAME, 'mkdir', '-p', folder);
    const offline = `*stream*) printf 'offline ${leader} log in vhost /\\n[ok]\\n' ;;`;
    await tools(`${view(...RUNNING)}\n${offline}`, DECLARED, accepts);
    const { code, output } = await script('rabbitmq-ready', args);
    await must('docker', 'exec', NAME, 'rmdir', folder);
    expect(`${code} ${output}`).toMatch(told);
  });

  it('waits for those that count only', async () => {
    await tools(view(...MISSING), DECLARED, '[[ ${1:-} != n-3 ]]');
    expect(await script('rabbitmq-ready', ['--without', 'n-3'])).toMatchObject({ code: 0 });
    expect(await script('rabbitmq-ready', ['--without', 'n-2', '--wait', '1'])).toMatchObject({
      code: 1,
      output: 'n-3 does not accept AMQP connections yet\n',
    });
  });

  it('tells of alarms that count only', async () => {
    await tools(view(...RUNNING, 'alarm rabbit@n-3: no disk', 'alarm rabbit@n-1: no memory'), DECLARED);
    expect(await script('rabbitmq-ready', ['--without', 'n-3'])).toMatchObject({
      code: 1,
      output: 'has an alarm, so that publishers are blocked: rabbit@n-1: no memory\n',
    });
  });

  it.each([
    ['4.1', 'runs RabbitMQ 4.0.5, declared is 4.1: change the image or the version\n'],
    ['4.0.6', 'runs RabbitMQ 4.0.5, declared is 4.0.6: change the image or the version\n'],
    ['4.0.5', ''],
    ['4.0', ''],
    // A container that an earlier version of this library made.
    ['', ''],
  ])("holds the node's own version to that of its container, %j", async (version, output) => {
    await tools(view(...RUNNING), DECLARED);
    const answer = await scriptWith([`DECLARED_VERSION=${version}`], 'rabbitmq-ready');
    expect(answer).toMatchObject({ code: output === '' ? 0 : 1, output });
  });
});

describe('rabbitmq-may-stop', () => {
  it.each([
    ['says yes', 'echo yes', 0, ''],
    [
      'says why not',
      "printf 'queue q would lose its majority\\nok\\n'",
      75,
      'queue q would lose its majority\n',
    ],
    ['does not answer', "echo 'Error: no' >&2; exit 69", 69, 'the broker does not tell: Error: no\n'],
    [
      'hangs',
      "echo 'Error: rabbitmqctl has no answer after 60 s' >&2; exit 124",
      69,
      'the broker does not tell: Error: rabbitmqctl has no answer after 60 s\n',
    ],
    // That of a node whose connections time out, or are refused since its cookie differs, is none of these.
    ['is not there', 'echo "* epmd reports: node \'rabbit\' not running at all" >&2; exit 69', 0, ''],
    [
      'has not been there yet',
      "echo '* unable to connect to epmd (port 4369) on n-1: address (cannot connect to host/port)' >&2; exit 69",
      0,
      '',
    ],
  ])('when the broker %s', async (_, answer, code, output) => {
    await tools(`eval*) ${answer} ;;`, undefined, 'false');
    expect(await script('rabbitmq-may-stop', [])).toMatchObject({ code, output });
  });
});

describe.each([
  ['rabbitmq-drain', 'eval ok = rabbit_maintenance:drain().'],
  ['rabbitmq-settle', 'eval {ok, _} = rabbit_amqqueue:rebalance(all, <<".*">>, <<".*">>).'],
])('%s', (name, call) => {
  it('is silent', async () => {
    await tools('*) echo done ;;');
    expect(await script(name, [])).toMatchObject({ code: 0, output: '' });
    expect(await calls()).toEqual([call]);
  });

  it('fails with what the broker says', async () => {
    await tools("*) printf 'Error: no\\nmore\\n' >&2; exit 69 ;;");
    const answer = await script(name, []);
    expect(answer.code).toBe(1);
    expect(answer.output).toMatch(/^[a-z ]+: Error: no\n$/);
  });
});

it('drains no broker that is not up', async () => {
  await tools("*) echo 'Error: not running' >&2; exit 69 ;;", undefined, 'false');
  expect(await script('rabbitmq-drain', [])).toMatchObject({ code: 0, output: '' });
});

it('leaves leaders to another rebalance that is under way', async () => {
  await tools("*) echo 'Error: {badmatch,{error,rebalance_in_progress}}' >&2; exit 70 ;;");
  expect(await script('rabbitmq-settle', [])).toMatchObject({ code: 0, output: '' });
});
