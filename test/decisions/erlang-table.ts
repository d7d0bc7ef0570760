/** Runs RabbitMQ's Erlang modules against fake_broker.erl. All rows share one container, which has no broker. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sourceOf } from '../../lib/core/node/script';
import { readErlang } from '../../lib/rabbitmq/service/node-scripts';
import { run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { Outcome, Row } from './row';

/** One letter for each host. The action runs on `a`, and `abc` are declared. */
type Hosts = string;

export interface QueueFacts {
  readonly type: 'classic' | 'quorum' | 'stream';
  /** The first is the leader. */
  readonly members: Hosts;
  /** A member that does not vote yet, or that only the stream coordinator knows. */
  readonly joining?: Hosts;
  /** The members that are not at the committed offset, which is 5. */
  readonly offsets?: Readonly<Record<string, number>>;
  /** Replaces `offsets` once the action has waited. */
  readonly laterOffsets?: Readonly<Record<string, number>>;
  /** How fast the offsets grow. */
  readonly copiesPerSecond?: number;
  /** How fast the joining member receives a snapshot. */
  readonly snapshotBytesPerSecond?: number;
  readonly isLeaderAlive?: boolean;
  readonly snapshot?: number;
  /** A stream's x-initial-cluster-size. */
  readonly size?: number;
  /** A quorum queue's x-quorum-initial-group-size. */
  readonly groupSize?: number;
  /** The number of members that its policy asks for. */
  readonly policySize?: number;
  readonly arguments?: object;
  readonly nonVoters?: Hosts;
  readonly messages?: number | 'unknown';
  /** Messages that arrive after the first check. */
  readonly lateMessages?: number;
  readonly unacknowledged?: number;
  readonly secondsToSuspend?: number;
  /** The connection of an exclusive queue. */
  readonly owner?: string;
  readonly isDurable?: boolean;
  /** How often its one message was delivered again. */
  readonly redeliveries?: number;
  readonly mirrors?: Hosts;
  readonly syncedMirrors?: Hosts;
}

/** How a cluster differs from three healthy nodes without a queue. */
export interface BrokerFacts {
  readonly cluster?: Hosts;
  readonly down?: Hosts;
  /** Nodes that are connected, but whose calls time out. */
  readonly hanging?: Hosts;
  readonly drained?: Hosts;
  readonly booting?: Hosts;
  readonly exiting?: Hosts;
  readonly suspended?: Hosts;
  /** These two have a marker file of that name. */
  readonly rejoining?: Hosts;
  readonly minority?: Hosts;
  readonly store?: 'mnesia';
  readonly queue?: QueueFacts;
  /** The setting quorum_queue.initial_cluster_size. */
  readonly defaultSize?: number;
  /** These three are registered processes, with the members of their groups. */
  readonly rabbitmq_metadata?: Hosts;
  readonly rabbit_stream_coordinator?: Hosts;
  readonly mnesia_sup?: Hosts;
  readonly isMetadataCritical?: boolean;
  readonly disabledFlags?: readonly string[];
  /** The content of the file `generation`. The clock shows 1000. */
  readonly generation?: string;
  /** The users that have a connection, to the vhost `shop`. */
  readonly connected?: readonly string[];
  readonly shovels?: readonly string[];
  /** The name of a function of RabbitMQ that crashes. */
  readonly failing?: string;
  /** Global parameters that other stacks have written. */
  readonly records?: Readonly<Record<string, string>>;
  /** Whether setting a generated policy counts as an effect. */
  readonly showsGenerated?: boolean;
  /** Definitions that an operator has imported by hand. */
  readonly byHand?: object;
  /** What a release without a record of managed objects has deployed. */
  readonly previous?: object;
  /** The definitions of earlier deploys, and then those of the action. */
  readonly deploys?: readonly object[];
}

/** Rows by `module:function argument...`. */
export type ErlangTables = Readonly<Record<string, readonly Row<BrokerFacts>[]>>;

const HARNESS = ['erlang_table', 'fake_broker'];
const START = `for name in ${HARNESS.join(' ')}; do printenv $name >$name.erl; done
erlc -Werror +warn_missing_spec_all +no_copt +no_ssa_opt *.erl && exec erl -noshell -s erlang_table main`;

/** Resolves to the outcomes in the order of the rows. */
export async function runErlang(
  rows: readonly { command: string; facts: BrokerFacts }[],
): Promise<readonly Outcome[]> {
  const names = new Set(rows.map(({ command }) => command.replace(/:.*/, '')));
  for (const name of names)
    for (const [used] of readModule(name).matchAll(/(?<=-import\()\w+|\brabbitmq_\w+(?=:)/g)) names.add(used);
  const sources = HARNESS.map(
    (name) => `--env=${name}=${readFileSync(join(__dirname, `${name}.erl`), 'utf8')}`,
  );
  const options = [
    '--rm',
    '--interactive',
    '--network=none',
    '--workdir=/tmp',
    '--entrypoint=sh',
    ...sources,
  ];
  const flags = '--env=ERL_FLAGS=+S 1 +sbwt none +sbwtdcpu none +sbwtdio none';
  const input = JSON.stringify({ modules: [...names].map(readModule), rows });
  const { code, stdout, output } = await run(
    'docker',
    ['run', ...options, flags, engineImages().rabbitmq, '-c', START],
    { input },
  );
  if (code !== 0) throw new Error(output);
  return JSON.parse(stdout) as Outcome[];
}

/** Wraps `rabbitmq_dismiss`, which is an expression, in a module that prints its value. */
function readModule(name: string): string {
  if (name !== 'rabbitmq_dismiss') return readErlang(name, sourceOf(`${name}.erl`)).text;
  return `-module(${name}). -export([dismiss/2]).
dismiss([Node], _) -> io:format("~p", [${readErlang(name, sourceOf(`${name}.script`)).text}(list_to_atom(Node))]).`;
}
