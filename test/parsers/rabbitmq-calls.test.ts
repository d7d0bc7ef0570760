// Our Erlang code calls internal functions of RabbitMQ and Ra, which any release may rename.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sourceOf } from '../../lib/core/node/script';
import { must } from '../../scripts/command';
import { ROOT } from '../docs/repository';
import { provideSeries } from '../e2e/support/test-images';
import { listCalls } from './erlang-calls';
import { RABBITMQ_SOURCES } from './rabbitmq-sources';

/** A shell script escapes the quotes of the Erlang code in it. */
function readErlang(name: string): string {
  const text = sourceOf(name);
  return name.endsWith('.sh') ? text.replaceAll('\\"', '"') : text;
}

const CALLS = [...new Set(RABBITMQ_SOURCES.flatMap((name) => listCalls(readErlang(name))))].sort();
const SERIES = JSON.parse(readFileSync(join(ROOT, 'images/rabbitmq/series.json'), 'utf8')) as Record<
  string,
  { readonly debian?: string }
>;
const BUILT_SERIES = Object.keys(SERIES).filter((series) => SERIES[series]?.debian !== undefined);

/** Functions that are not in every series. The code has a fallback for each, or does not reach it there. */
const ONLY_IN: readonly { readonly series: readonly string[]; readonly calls: readonly string[] }[] = [
  {
    // Classic mirrors, and the earlier place of the quorum check.
    series: ['3.10'],
    calls: [
      'amqqueue:get_slave_pids/1',
      'amqqueue:get_sync_slave_pids/1',
      'rabbit_amqqueue:list_local_mirrored_classic_without_synchronised_mirrors/0',
      'rabbit_quorum_queue:list_with_minimum_quorum_for_cli/0',
    ],
  },
  {
    // Mnesia.
    series: ['3.10', '4.0'],
    calls: [
      'rabbit_mnesia:cluster_nodes/1',
      'rabbit_mnesia:forget_cluster_node/2',
      'rabbit_mnesia:status/0',
      'rabbit_node_monitor:partitions/0',
      'rabbit_node_monitor:read_cluster_status/0',
      'rabbit_node_monitor:write_cluster_status/1',
    ],
  },
  {
    // Khepri, members that do not vote yet, and the recovery of a queue from one member.
    series: ['4.0', '4.3'],
    calls: [
      'ra:key_metrics/1',
      'ra:member_overview/1',
      'ra_server:get_membership/1',
      'ra_server_proc:force_shrink_members_to_current_member/1',
      'rabbit_db_cluster:cli_cluster_status/0',
      'rabbit_db_queue:get_all_durable/0',
      'rabbit_khepri:is_enabled/0',
      'rabbit_nodes:list_members/0',
      'rabbit_quorum_queue:force_shrink_member_to_current_member/2',
      'rabbit_upgrade_preparation:list_with_minimum_quorum_for_cli/0',
    ],
  },
  {
    // Added with 3.12.
    series: ['4.0', '4.3'],
    calls: ['rabbit_db_rtparams:delete/3', 'rabbit_db_rtparams:set/4', 'rabbit_vhost:update_metadata/3'],
  },
  { series: ['4.3'], calls: ['rabbit_queue_type_ra:add_members/5', 'rabbit_queue_type_ra:delete_members/4'] },
];

/** Runs `program` in an Erlang VM that has the image's RabbitMQ and plugins in its path. No broker runs. */
async function evaluate(series: string, program: string): Promise<readonly string[]> {
  const script = `${readErlang('rabbitmq-release.sh')}
    ERL_LIBS=$home/plugins ERL_MAX_PORTS=1024 erl -noshell -eval "$0, halt()."`;
  const options = ['--rm', '--network=none', '--entrypoint=bash', await provideSeries(series)];
  return (await must('docker', 'run', ...options, '-c', script, program)).split('\n').filter(Boolean);
}

/** Runs the check of a deploy, after the Erlang expressions `before`. */
function listWarnings(series: string, before = 'ok'): Promise<readonly string[]> {
  const load = ['rabbitmq_node', 'rabbitmq_internals'].map((name) => {
    const source = Buffer.from(readErlang(`${name}.erl`)).toString('base64');
    return `file:write_file("/tmp/${name}.erl", base64:decode("${source}")), {ok, _} = c:c("/tmp/${name}", [{outdir, "/tmp"}])`;
  });
  return evaluate(
    series,
    `${load.join(', ')}, application:load(rabbit), ${before}, rabbitmq_internals:warn_of_missing()`,
  );
}

it('finds direct, remote and embedded calls with their arity', () => {
  expect(CALLS).toEqual(
    expect.arrayContaining([
      'ra_server:get_membership/1',
      'rabbit_maintenance:drain/0',
      'rabbit_quorum_queue:force_shrink_member_to_current_member/2',
      'amqqueue:get_slave_pids/1',
    ]),
  );
  expect(listCalls('a:b(fun(X) -> X, "(," end, [1, 2], fun c:d/1, <<3, 4>>)')).toEqual(['a:b/4', 'c:d/1']);
});

describe.each(BUILT_SERIES)('the image of RabbitMQ %s', (series) => {
  it('has the functions that our code calls', async () => {
    const own = RABBITMQ_SOURCES.map((name) => name.replace('.erl', ':'));
    const calls = CALLS.filter((call) => !own.some((prefix) => call.startsWith(prefix)));
    const terms = calls.map((call) => `{${call.replace(/[:/]/g, ',')}}`).join(',');
    const missing = await evaluate(
      series,
      `[io:format("~s:~s/~b~n", [M, F, A]) || {M, F, A} <- [${terms}],
        code:ensure_loaded(M) =/= {module, M} orelse not erlang:function_exported(M, F, A)]`,
    );
    expect(missing).toEqual(
      ONLY_IN.flatMap((each) => (each.series.includes(series) ? [] : each.calls)).sort(),
    );
  });

  it('gets no warning from a deploy', async () => {
    expect(await listWarnings(series)).toEqual([]);
  });
});

it('a deploy warns of each safety step that a missing function would skip', async () => {
  expect(await listWarnings('4.3', 'code:del_path(ra), code:del_path(ranch)')).toEqual([
    expect.stringMatching(
      /^Warning: members of quorum queues .* RabbitMQ 4\.3\S+ has no ra:member_overview\/1: /,
    ),
    expect.stringMatching(/^Warning: a node in a minority keeps accepting clients, .* ranch:info\/0: /),
  ]);
});
