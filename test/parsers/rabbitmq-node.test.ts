import { sourceOf } from '../../lib/core/node/script';
import { RABBITMQ_SOURCES } from './rabbitmq-sources';
import { BIN, Situation, StandIn, Told } from './rabbitmq-stand-in';

const standIn = new StandIn();
beforeAll(() => standIn.start());
afterAll(() => standIn.remove());

const FINE = { code: 0, output: '' };
const act = (action: string, answers: readonly string[] = [], rest: Situation = {}): Promise<Told> =>
  standIn.shell(`rabbitmq-node ${action}`, { answers, ...rest });

const node = (n: number): string => `'rabbit@n-${n}'`;
const nodes = (...numbers: number[]): string => `[${numbers.map(node).join()}]`;
const ALL = nodes(1, 2, 3);
const queue = (type: string, fields: string): string => `#{name => <<"q">>, type => ${type}, ${fields}}`;
const queues = (...all: string[]): string => `(list, []) -> [${all.join()}]`;
const quorum = (...members: number[]): string => queue('quorum', `members => ${nodes(...members)}`);
const STREAM = queue('stream', `members => ${ALL}, online => ${nodes(1, 2)}`);
/** The status of a stream whose committed offset is 5, and whose members are at the given offsets. */
const offsets = (...all: number[]): string =>
  `(status, _) -> [[{node, N}, {<<"Node Name">>, N}, {role, replica}, {offset, O}, {committed_offset, 5}] || {N, O} <- lists:zip(${ALL}, [${all.join()}])]`;
/** Makes `erl_call` present a wrong cookie to the other nodes. */
const ANOTHER_COOKIE = '[[ $* == *@n-3* ]] || set -- "$@" -c another';
const TWO_REPLICAS = `(members, _) -> {ok, maps:from_keys(${nodes(1, 2)}, {self(), replica})}`;
const DOWN = '(is_running, _) -> false';

describe('the modules', () => {
  it('compile without a warning, with a type for every function', async () => {
    await standIn.put(
      Object.fromEntries(RABBITMQ_SOURCES.map((file) => [`/source/${file}`, sourceOf(file)])),
    );
    const strict = '-Werror +warn_missing_spec_all +warn_unused_import +warn_export_vars +strong_validation';
    expect(await standIn.shell(`erlc ${strict} /source/*.erl`)).toMatchObject(FINE);
  });

  it('are loaded once, and again after a change', async () => {
    const ask = "rabbitmq-node describe; rabbitmq-eval 'erlang:check_old_code(rabbitmq_leaders).'";
    const steps = `rabbitmq-node settle; ${ask}; sed -i 's/, leads/, has/' ${BIN}/rabbitmq_leaders; ${ask}`;
    const answers = [queues(quorum(3), queue('classic', `node => ${node(1)}`))];
    expect((await standIn.shell(steps, { answers })).output).toBe(
      'RabbitMQ 4.0.5, leads 1 of 2 queues\nfalse\nRabbitMQ 4.0.5, has 1 of 2 queues\ntrue',
    );
  });

  it('have no action of another name', async () => {
    expect(await act('reday')).toMatchObject({ code: 1, output: "there is no action 'reday'" });
  });
});

describe('members', () => {
  const REJECTION = '[{{resource, <<"/">>, queue, <<"q">>}, {error, 1, not_permitted}}]';

  it.each([
    ['nothing where no queue is missing a member', 'grow rabbit@n-1', [], []],
    ['nothing where no queue has a member', 'shrink rabbit@n-2', [], []],
    ['once for each node', 'grow rabbit@n-2 rabbit@n-3', [], ['grow', 'grow']],
    ['no earlier function of 4.3', 'grow rabbit@n-2', ['(add_members, _) -> []'], []],
    ['to shrink off a node that is down', 'shrink rabbit@n-1', [DOWN], ['shrink_all']],
    [
      'again after a refusal',
      'grow rabbit@n-2',
      [`(grow, _) -> case put(asked, true) of true -> []; _ -> ${REJECTION} end`],
      ['grow', 'grow'],
    ],
  ])('asks %s', async (_, words, answers, asked) => {
    const told = await act(`members ${words}`, [queues(quorum(1)), ...answers]);
    expect(told).toMatchObject(FINE);
    expect(told.calls.match(/^(grow|shrink_all)/gm) ?? []).toEqual(asked);
  });

  it.each([
    [`(grow, _) -> ${REJECTION}`, '{<<"/">>,<<"q">>,not_permitted}'],
    [DOWN, "{not_running,'rabbit@n-2'}"],
  ])('gives up and says why: %s', async (answer, why) => {
    const output = `a minute was not enough to grow all quorum queues: ${why}`;
    expect(await act('members grow rabbit@n-2', [queues(quorum(1)), answer])).toMatchObject({
      code: 1,
      output,
    });
  });
});

describe('leave', () => {
  const CHANGES = /\b(grow|shrink_all|(add|delete)_replica|drain|revive|stop|forget_cluster_node)\b/g;
  const WHOLE = [queues(quorum(1, 3), STREAM), offsets(5, 5, 5)];

  it.each([
    ['n-4', [], 0, /^n-4 is not a member any more$/],
    [
      'n-3',
      [queues(queue('classic', 'messages => 1, name => <<35746/utf8>>'))],
      3,
      /^n-3 still holds 1 .* \u8ba2 in/,
    ],
    ['n-3 n-2', [queues(queue('classic', `messages => 1, node => ${node(2)}`))], 3, /^n-2 still holds 1 /],
    [
      'n-3',
      [queues(queue('classic', "messages => ''"))],
      3,
      /^n-3 does not report the length of its classic queue q/,
    ],
    ['n-3', ['(list, []) -> error(timeout)'], 69, /^Error: timeout$/],
    [
      'n-3',
      [offsets(5, 4, 5), ...WHOLE],
      3,
      /^n-3 stays a member: stream q .* missing a replica: incomplete$/,
    ],
  ])('of %s touches nothing at %j', async (hosts, answers, code, output) => {
    const told = await act(`leave ${hosts}`, answers);
    expect(told.output).toMatch(output);
    expect([told.code, told.calls.match(CHANGES)]).toEqual([code, null]);
  });

  it('keeps a node whose replica cannot be deleted', async () => {
    const { code, calls } = await act('leave n-3', ['(delete_replica, _) -> {error, timeout}', ...WHOLE]);
    expect([code, calls.match(CHANGES)?.at(-1)]).toEqual([69, 'delete_replica']);
  });

  it('moves members before the node is forgotten, and marks its data', async () => {
    const told = await act('leave n-3 && rm /var/lib/rabbitmq/forgotten', WHOLE);
    expect(told).toMatchObject({ code: 0, output: 'n-3 has left the cluster' });
    expect(told.calls.match(CHANGES)?.join(' ')).toBe(
      'grow shrink_all delete_replica drain stop forget_cluster_node',
    );
  });

  it.each([
    ['{ok, 1, 0}', 'it got 1 messages of classic queue q in vhost / meanwhile'],
    ['exit(timeout)', 'its queue lengths are unknown: timeout'],
  ])('gives a node everything back when its classic queue answers %s', async (count, why) => {
    const all = queues(quorum(1, 2), STREAM, queue('classic', 'messages => 0'));
    const { code, output, calls } = await act('leave n-3', [all, `(call, _) -> ${count}`, ...WHOLE]);
    expect(output).toContain(`n-3 stays a member: ${why}`);
    expect([code, calls.match(CHANGES)?.join(' ')]).toEqual([
      3,
      'delete_replica drain revive add_replica grow',
    ]);
  });

  it('forgets a node that is down as it is', async () => {
    const told = await act('leave n-2', [DOWN, ...WHOLE]);
    expect(told).toMatchObject({ code: 0, output: 'n-2 has left the cluster' });
    expect(told.calls.match(CHANGES)).toEqual(['forget_cluster_node']);
  });

  it('waits for that of a killed deploy, and not for ever', async () => {
    const output = 'another host has been leaving for 15 minutes: try again';
    const told = await standIn.shell('flock /run/brokers/leave.lock rabbitmq-leave n-3');
    expect(told).toEqual({ code: 3, output, calls: '' });
  });
});

it('joined forgets a member that is not declared, and only warns about a stream that accepts no replica', async () => {
  const all = queues(quorum(1, 2, 3, 4), queue('stream', `members => ${nodes(1, 2)}`));
  const told = await act('joined', [
    `(all, []) -> ${nodes(1, 2, 3, 4)}`,
    `(is_running, [${node(4)}]) -> false`,
    all,
    TWO_REPLICAS,
    offsets(5, 5, 5),
    '(add_replica, _) -> busy',
  ]);
  expect(told).toMatchObject({
    code: 0,
    output:
      'n-4 was still a member without being declared: removed\nstream q in vhost / is still missing a replica: busy',
  });
  expect(told.calls).toMatch(
    /shrink_all \['rabbit@n-4'.*forget_cluster_node rabbit@n-4.*add_replica \S*n-3/s,
  );
});

it('adds no replica to a stream while empty replicas would then be a majority', async () => {
  const answers = [queues(queue('stream', `members => ${nodes(1, 2)}`)), TWO_REPLICAS, offsets(5, -1, -1)];
  const { output, calls } = await act('streams rabbit@n-1 rabbit@n-2 rabbit@n-3', answers);
  expect(output).toBe('stream q in vhost / is still missing a replica: out_of_sync_replica');
  expect(calls).not.toContain('add_replica');
});

describe('ready', () => {
  const status = (running: string, ...more: string[]): string =>
    `(cli_cluster_status, []) -> [${[`{running_nodes, ${running}}`, ...more].join()}]`;
  const alarms = (...numbers: number[]): string =>
    `(get_alarms, []) -> [{{resource_limit, disk, N}, []} || N <- ${nodes(...numbers)}]`;
  const CUT = `{partitions, [{${node(1)}, ${nodes(3)}}, {${node(3)}, ${nodes(1, 2)}}]}`;

  it.each([
    ['sees 2 of 3 nodes, not rabbit@n-3', status(nodes(1, 2)), 'n-3'],
    ['sees 1 of 3 nodes, not rabbit@n-2, rabbit@n-3', status(nodes(1)), 'n-2 --without n-3'],
    ['n-3 is a ram node, declared is disc', status(ALL, `{nodes, [{ram, ${nodes(3)}}]}`), 'n-3'],
    ['reports a network partition', status(ALL, CUT), 'n-3'],
    ['has an alarm, so that publishers are blocked: rabbit@n-3: unknown MiB of disk', alarms(3), 'n-3'],
  ])('reports that it %s, unless the host is ignored', async (why, answer, host) => {
    const { code, output } = await act('ready --wait 1', [answer]);
    expect(`${code} ${output}`).toContain(`1 ${why}`);
    for (const words of [`--without ${host} --explain`, `--wait 1 --without ${host}`])
      expect(await act(`ready ${words}`, [answer])).toMatchObject(FINE);
  });

  it.each<[Situation, string]>([
    [{ accepts: 'false' }, 'does not answer on port 4369'],
    [{}, 'runs, but not in the cluster of this node'],
    [{ tool: 'echo Erlang distribution failed; false' }, 'rejects this node: its Erlang cookie differs'],
    [{ transport: ANOTHER_COOKIE }, 'rejects this node: its Erlang cookie differs'],
    [{ tool: 'false' }, 'does not answer: its broker is not running'],
  ])('explains missing nodes at %j', async (situation, why) => {
    const { output } = await act('ready --explain', [status(nodes(3))], situation);
    expect(output).toBe(
      `cause: network\nsees 1 of 3 nodes, not rabbit@n-1, rabbit@n-2; n-1 ${why}; n-2 ${why}`,
    );
  });

  it.each([
    [[2], '', /^1 runs no member of the stream q in vhost \/: /],
    [[1], '--without n-1', /^1 runs no member/],
    [[2], '--without n-2', /^0 $/],
    [[], '', /^1 sees no leader of the stream q in vhost \/$/],
    [[], '--without n-2', /^0 $/],
  ])('reports a stream whose member is missing, led by %j, %s', async (leaders, words, told) => {
    const members = `(members, _) -> {ok, maps:from_keys(${nodes(...leaders)}, {self(), writer})}`;
    const { code, output } = await act(`ready ${words}`, [queues(STREAM), members]);
    expect(`${code} ${output}`).toMatch(told);
  });

  it.each([
    [
      'has stopped',
      'stopped',
      [3],
      'cause: needs-restart\nruns no member of the quorum queue q in vhost /: restart it',
    ],
    ['runs', 'init', [3], ''],
    ['was removed', 'stopped', [1, 2], ''],
  ])('judges a member of a quorum queue that %s', async (_, name, members, output) => {
    const member = [`(list_registered, _) -> [{${name}, id}]`, `(get_pid, _) -> {${name}, node()}`];
    expect(await act('ready --explain', [queues(quorum(...members)), ...member])).toMatchObject({ output });
  });

  it('leaves a node that is not declared to the drift', async () => {
    expect(await act('ready --explain', [status(nodes(1, 2, 3, 4))])).toMatchObject(FINE);
  });

  it('waits only for hosts that count', async () => {
    const closed = { accepts: '[[ $1 != n-3 ]]' };
    const output = 'n-3 does not accept AMQP connections yet';
    expect(await act('ready --without n-3', [], closed)).toMatchObject(FINE);
    expect(await act('ready --without n-2 --wait 1', [], closed)).toMatchObject({ code: 1, output });
  });

  it('reports that the node has lost its memory monitor', async () => {
    const lose = '(is_running, _) -> catch unregister(vm_memory_monitor), true';
    const { output } = await act('ready', [lose]);
    const regain =
      '(is_running, _) -> catch register(vm_memory_monitor, spawn(timer, sleep, [infinity])), true';
    expect(await act('ready', [regain])).toMatchObject(FINE);
    expect(output).toBe('has lost its memory monitor, as after running out of open files: restart it');
  });

  it('reports the maintenance mode of a node whose listeners are open', async () => {
    expect(await act('ready', ['(status_local_read, _) -> draining'])).toMatchObject({ code: 77 });
  });

  it('reports only alarms that count', async () => {
    expect((await act('ready --without n-1', [alarms(1, 3)])).output).toMatch(/blocked: rabbit@n-3: [^;]+$/);
  });

  it.each([
    ['4.1', 'runs RabbitMQ 4.0.5, declared is 4.1: change the image or the version'],
    ['4.0.6', 'runs RabbitMQ 4.0.5, declared is 4.0.6: change the image or the version'],
    ['4.0.5', ''],
    ['4.0', ''],
    // A container from an earlier release of this library, which declares no version.
    ['', ''],
  ])('holds the node to the version of its container, %j', async (version, output) => {
    expect(await act('ready', [], { version })).toMatchObject({ code: output === '' ? 0 : 1, output });
  });
});

describe('may-stop', () => {
  const suspect = (name: string): string =>
    `(list_with_minimum_quorum_for_cli, []) -> [#{<<"name">> => ${name}, <<"virtual_host">> => <<"/">>, <<"readable_name">> => "q"}]`;
  const MIRRORED = queue('classic', 'get_slave_pids => [self()]');
  const UNSYNCED = '(list_local_mirrored_classic_without_synchronised_mirrors, [])';
  const QUEUE = suspect('<<"q">>');
  const CRASH = '(list_with_minimum_quorum_for_cli, []) -> error(badarg)';
  const WHOLE = queues(queue('quorum', `members => ${ALL}, online => ${ALL}`));
  /** Members that have committed entry 5, and report entry 2 as their last. */
  const fromSnapshot = (index: number): string =>
    `(status, _) -> [[{<<"Node Name">>, N}, {<<"Raft State">>, follower}, {<<"Last Written">>, 2}, {<<"Snapshot Index">>, ${index}}, {<<"Commit Index">>, 5}] || N <- ${ALL}]`;

  it.each([
    ['the others have everything', [QUEUE, queues(STREAM), offsets(5, 5, 0)], /^0 $/],
    ['a queue can spare no member', [QUEUE, queues(quorum(3))], /^0 $/],
    ['the metadata can spare no member', [suspect('store'), '(members, _) -> {ok, [a, b], a}'], /^0 $/],
    ['the metadata needs this member', [suspect('store')], /^75 q would lose its majority/],
    [
      'a member is down',
      [QUEUE, queues(queue('quorum', `members => ${ALL}, online => ${nodes(1, 3)}`))],
      /^75 q would lose/,
    ],
    ['a member is behind', [queues(STREAM), offsets(5, 4, 5)], /^75 queue q .* still catches up$/],
    ['mirrors are behind', [`${UNSYNCED} -> [${MIRRORED}, ${MIRRORED}]`], /^75 no mirror .*, and 1 more$/],
    ['the others have started from a snapshot', [WHOLE, fromSnapshot(5)], /^0 $/],
    ['the others have an older snapshot', [WHOLE, fromSnapshot(1)], /^75 /],
    ["RabbitMQ's list crashes, and the others have everything", [CRASH, WHOLE, fromSnapshot(5)], /^0 $/],
    [
      "RabbitMQ's list crashes, and a member is down",
      [CRASH, queues(queue('quorum', `members => ${ALL}, online => ${nodes(1, 3)}`))],
      /^75 /,
    ],
    ['the broker fails', ['(list, []) -> error(no)'], /^69 the broker does not answer: Error: no$/],
  ])('when %s', async (_, answers, told) => {
    const { code, output } = await act('may-stop', answers);
    expect(`${code} ${output}`).toMatch(told);
  });

  it.each([
    ['Error: no answer after 60 s', 69, 'the broker does not answer: Error: no answer after 60 s'],
    ["epmd reports: node 'rabbit' not running at all", 0, ''],
    ['unable to connect to epmd (port 4369) on n-1: address (cannot connect to host/port)', 0, ''],
  ])('when the tool says "%s"', async (said, code, output) => {
    const unreached = {
      transport: 'echo erl_call: failed to connect; exit 1',
      tool: `echo "${said}"; false`,
    };
    expect(await act('may-stop', [], unreached)).toMatchObject({ code, output });
  });
});

describe.each([
  ['drain', 'drain'],
  ['settle', 'rebalance'],
])('%s', (action, call) => {
  it('is silent', async () => {
    expect(await act(action)).toMatchObject({ ...FINE, calls: expect.stringContaining(call) as string });
  });

  it('fails with the reason of the broker', async () => {
    const { code, output } = await act(action, [`(${call}, _) -> error(no)`]);
    expect(`${code} ${output}`).toMatch(/^1 [a-z ]+: Error: no$/);
  });
});

it('drains no broker that is not up', async () => {
  expect(await act('drain', ['(drain, _) -> error(no)'], { accepts: 'false' })).toMatchObject(FINE);
});

it('leaves leaders to another rebalance that is under way', async () => {
  expect(await act('settle', ['(rebalance, _) -> {error, rebalance_in_progress}'])).toMatchObject(FINE);
});
