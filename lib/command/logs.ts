import { Command, InvalidArgumentError } from 'commander';
import { omitUndefined } from '../core/model/options/options';
import { runAgent } from '../rollout/stack/stack-agents';
import { Project } from './project/project';
import { parseTime } from './typed-time';
import { command, requireKnownName, wholeNumber } from './usage';

const LINES = { last: 200, since: 100_000 };
const UNITS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 };
const EXPECTED = 'Expected a duration such as 15m or 2h, or a past time such as 2026-12-24T03:00.';
const MORE = `Prints the logs of all services of the host, merged by time, including containers that have
exited. It prints times in UTC, and reads --since in local time unless you give a zone. On
Alibaba Cloud, each request returns at most the last 100 kB per service.

On the machine itself, use:
  Docker        docker logs HOST, or for a published port e.g. docker logs front.amqp.port-5672
  Your servers  journalctl --unit NAME.HOST.SERVICE, where NAME is the platform's name
  ECS           journalctl --unit SERVICE, such as rabbitmq. After a crash, RabbitMQ leaves
                /var/lib/brokers/data/data/erl_crash.dump

Docker keeps three log files of 10 MB for each container, or by default five on ECS. On machines,
this command reads the journal, which by default uses up to 10% of its disk and at most 4 GiB.

A filter keeps the services' lines out of /var/log/syslog and /var/log/messages, so a log shipper
that reads those files misses them. On ECS it is /etc/rsyslog.d/49-brokers.conf. A deploy that
adds it restarts rsyslog.`;

interface Options {
  readonly follow?: boolean;
  readonly since?: number;
  readonly tail?: number;
  readonly service?: string;
}

export function logsCommand(): Command {
  return command('logs', 'Print the logs of a host', MORE)
    .usage('[STACK] HOST [options]')
    .argument('<arguments...>')
    .option('-f, --follow', 'keep printing new lines until Ctrl-C')
    .option('--since <TIME>', 'start this long ago (90s, 15m, 2h, 1d), or at a date and time', secondsSince)
    .option(
      '--tail <LINES>',
      `number of lines per service (default: ${LINES.last}, or ${LINES.since} with --since)`,
      wholeNumber,
    )
    .option('--service <NAME>', 'print one service only')
    .action(async (args: string[], { follow = false, since, tail, service }: Options) => {
      const { agent, host = '' } = Project.forReading().choose(args, 'host');
      const services = agent.request.hosts.find(({ name }) => name === host)?.services ?? [];
      if (service !== undefined)
        requireKnownName(
          'service',
          service,
          services.map(({ name }) => name),
        );
      const lines = tail ?? LINES[since === undefined ? 'last' : 'since'];
      const chosen = omitUndefined({ service, sinceSeconds: since });
      process.exitCode = await runAgent(agent, { command: 'logs', host, follow, lines, ...chosen });
    });
}

function secondsSince(text: string): number {
  const [, count, unit = ''] = /^(\d+)([smhd])$/.exec(text) ?? [];
  if (count !== undefined && Number(count) > 0) return Number(count) * (UNITS[unit] ?? 1);
  const seconds = Math.ceil(Date.now() / 1000 - parseTime(text, EXPECTED).from);
  if (seconds > 0) return seconds;
  throw new InvalidArgumentError(EXPECTED);
}
