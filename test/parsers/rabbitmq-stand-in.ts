import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DockerCommand } from '../../lib/rollout/agent/engine/docker-command';
import { copyInto } from '../../lib/rollout/agent/files/copies';
import { must, run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { until } from './proxy-container';
import { SCRIPT_FILES } from './rabbitmq-broker';

export const BIN = '/opt/brokers/bin';

/** How the stand-in differs from a healthy cluster. */
export interface Situation {
  /**
   * Erlang clauses that match a function's name and arguments and override its result, e.g.
   * `(is_running, _) -> false`.
   */
  readonly answers?: readonly string[];
  /** Shell code that runs instead of RabbitMQ's CLI tools. */
  readonly tool?: string;
  /** Shell code that runs before `erl_call`, and can change or replace the call. */
  readonly transport?: string;
  /** Shell condition that replaces `rabbitmq-health`. */
  readonly accepts?: string;
  readonly version?: string;
}

/** The result of an action, with its calls of RabbitMQ's functions and tools. */
export interface Told {
  readonly code: number;
  readonly output: string;
  readonly calls: string;
}

const CLI = `#!/bin/bash
[[ $1 != *erl_call ]] || { eval "$TRANSPORT"; exec "$@"; }
echo "$*" >>/tmp/calls
eval "$TOOL"
`;
const START =
  'erlc -Werror stand_in.erl && exec erl -noinput +sbwt none -kernel dist_auto_connect never -sname rabbit -s stand_in';

/**
 * Runs a broker's scripts against stand_in.erl, which acts as `rabbit@n-3`, one of three declared nodes. Seen
 * from Erlang, n-1 accepts AMQP connections and n-2 does not.
 */
export class StandIn {
  private readonly name = `e2e-rabbitmq-node-${process.pid}`;

  public async start(): Promise<void> {
    const hosts = [1, 2, 3].map((n) => `--add-host=n-${n}:127.0.0.${n}`);
    const options = [
      '--init',
      '--network=none',
      '--hostname=n-3',
      '--workdir=/tmp',
      '--entrypoint=sh',
      ...hosts,
    ];
    await must('docker', 'create', '--name', this.name, ...options, engineImages().rabbitmq, '-c', START);
    // Shortens the timeouts that tests have to wait for.
    const hurried = Object.entries(SCRIPT_FILES).map(
      ([path, text]) => [path, text.replace(/(?<=\(second\) ?\+ ?)60|(?<=--timeout )900/, '2')] as const,
    );
    const streams = `${BIN}/rabbitmq_streams`;
    await this.put({
      ...Object.fromEntries(hurried),
      [streams]: SCRIPT_FILES[streams]?.replaceAll('120', '0') ?? '',
      // The import is tested on real brokers; see soak/rabbitmq/declared.test.ts.
      [`${BIN}/rabbitmq_declare`]:
        '-module(rabbitmq_declare).\n-export([declare/2]).\ndeclare(_, _) -> ok.\n',
      // The stand-in exports no functions; see rabbitmq-calls.test.ts.
      [`${BIN}/rabbitmq_internals`]:
        '-module(rabbitmq_internals).\n-export([warn_of_missing/0]).\nwarn_of_missing() -> [].\n',
      [`${BIN}/rabbitmq-cli`]: CLI,
      [`${BIN}/rabbitmq-health`]: '#!/bin/bash\n[[ -v ACCEPTS ]] || exec test "$1" = n-1\neval "$ACCEPTS"\n',
      '/etc/brokers/cluster': 'khepri\nrabbit@n-1\nrabbit@n-2\nrabbit@n-3\n',
      '/run/brokers/started': '',
      '/tmp/stand_in.erl': readFileSync(join(__dirname, 'stand_in.erl'), 'utf8'),
      '/var/lib/rabbitmq/mnesia/n-3/stream/log/index': '',
    });
    await must('docker', 'start', this.name);
    await until('the stand-in runs', 60, async () => (await this.shell('test -e started')).code === 0);
  }

  /** Runs shell code with the scripts on its `PATH`. */
  public async shell(code: string, situation: Situation = {}): Promise<Told> {
    const { answers = [], tool = '', transport = '', accepts = '', version = '' } = situation;
    const variables = Object.entries({
      ANSWERS: `fun ${[...answers, '(_, _) -> usual'].join('; ')} end.`,
      TOOL: tool,
      TRANSPORT: transport,
      ACCEPTS: accepts,
      DECLARED_VERSION: version,
      RABBITMQ_NODENAME: 'rabbit@n-3',
    }).map(([name, value]) => `--env=${name}=${value}`);
    const script = `echo "$ANSWERS" >answers; : >calls; trap 'cat calls' EXIT; PATH+=:${BIN}; (${code}) >&2`;
    const told = await new DockerCommand().run(['exec', ...variables, this.name, 'bash', '-c', script]);
    return { code: told.code, output: told.stderr.trimEnd(), calls: told.stdout };
  }

  /** Writes files by their paths. */
  public put(files: Readonly<Record<string, string>>): Promise<void> {
    const copies = Object.entries(files).map(([to, text]) => ({ to, text, mode: 0o755 }));
    return copyInto(new DockerCommand(), this.name, copies);
  }

  public async remove(): Promise<void> {
    await run('docker', ['rm', '--force', '--volumes', this.name]);
  }
}
