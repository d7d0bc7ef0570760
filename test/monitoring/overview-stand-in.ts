/** Runs the relay as a host has it, with one stand-in for VictoriaMetrics, vmalert and Alertmanager. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { AgentView } from '../docker/agent-view';

export const AUTHORIZATION = 'Basic YTpi';
const PROGRAM = `
import runpy
globals().update(runpy.run_path("relay"))
Relay.log = lambda *_: None
server = ThreadingHTTPServer(("127.0.0.1", 0), handler_of(Relay(Path("relay.json"), Path("."))))
print(server.server_port, flush=True)
server.serve_forever()`;

/** The labels of an alert. They are also its annotations, and `silence` silences it. */
export type StandInAlert = Readonly<Record<string, string>>;

/** How the answers differ from those for healthy clusters. Ages are in seconds. */
export interface Situation {
  readonly language?: string;
  readonly alerts?: readonly StandInAlert[];
  /** The path that fails. */
  readonly failing?: string;
  /** Recorded states by host. `NaN` stands for none. */
  readonly hosts?: Readonly<Record<string, number>>;
  readonly scrapeAge?: number;
  readonly ruleAge?: number;
  /** The cluster that has a failing rule. */
  readonly ruleError?: string;
  readonly heartbeatAge?: number;
  readonly uptime?: number;
  /** `Infinity` stands for an empty repository. */
  readonly backupAge?: number;
  /** The figures of each cluster that measures them. `null` fails their queries. */
  readonly figures?: Readonly<Record<string, number>> | null;
  /** The hosts that hold the VIP. */
  readonly holders?: readonly string[];
}

interface Settings {
  readonly queries: Readonly<Record<string, string>>;
  readonly clusters: readonly { readonly name: string; readonly hosts: readonly { name: string }[] }[];
}

export interface RunningRelay {
  readonly url: string;
  readonly simulate: (situation: Situation) => void;
  readonly stop: () => void;
}

export async function startRelay({ scripts, files }: AgentView): Promise<RunningRelay> {
  const cwd = mkdtempSync(join(tmpdir(), 'brokers-overview-'));
  for (const { name, text } of scripts) writeFileSync(join(cwd, name), text);
  for (const { path, text } of files) writeFileSync(join(cwd, basename(path)), text);
  const settings = JSON.parse(
    files.find(({ path }) => path.endsWith('overview.json'))?.text ?? '',
  ) as Settings;
  let current: Situation = {};
  const server = createServer(({ url = '', method, headers }, response) => {
    const { pathname, searchParams } = new URL(url, 'http://127.0.0.1');
    const isDenied = pathname === '/api/v1/query' && headers.authorization !== AUTHORIZATION;
    const answer = listAnswers(settings, current, searchParams.get('query'))[pathname] ?? { method, url };
    const lacksFigures = current.figures === null && url.includes('figure');
    if (pathname === current.failing || lacksFigures) response.destroy();
    else
      response
        .writeHead(isDenied ? 401 : 200, { 'Content-Type': 'application/json' })
        .end(JSON.stringify(answer));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const env = { ...process.env, ALERTMANAGER_PORT: String(port) };
  const relay = spawn('python3', ['-c', PROGRAM], { cwd, env, stdio: ['ignore', 'pipe', 'inherit'] });
  return {
    url: `http://127.0.0.1:${String(await once(relay.stdout, 'data')).trim()}`,
    simulate: (situation) => {
      current = situation;
      const changes = { language: situation.language ?? 'en', ports: { pages: port, vmalert: port } };
      writeFileSync(join(cwd, 'overview.json'), JSON.stringify({ ...settings, ...changes }));
    },
    stop: () => {
      relay.kill();
      server.close();
      rmSync(cwd, { recursive: true });
    },
  };
}

function listAnswers(
  settings: Settings,
  situation: Situation,
  query: string | null,
): Record<string, unknown> {
  const { alerts = [], ruleAge = 0, ruleError, heartbeatAge = 0, uptime = 600 } = situation;
  const ago = (seconds: number): Date => new Date(Date.now() - 1000 * seconds);
  const heartbeat: StandInAlert = { alertname: 'Heartbeat', severity: 'none' };
  const groups = settings.clusters.map(({ name }) => ({
    name,
    rules: [
      {
        labels: { role: 'outage' },
        lastEvaluation: ago(ruleAge),
        lastError: name === ruleError ? '422' : '',
      },
      { labels: {}, lastEvaluation: ago(0), lastError: 'a custom rule does not decide the state' },
    ],
  }));
  return {
    '/api/v1/query': { data: { result: listSeries(settings, situation, query) } },
    '/api/v1/rules': { data: { groups } },
    '/api/v2/status': { uptime: ago(uptime) },
    '/api/v2/alerts': [heartbeat, ...alerts].map((labels) => ({
      ...{ labels, annotations: labels, startsAt: ago(300), updatedAt: ago(heartbeatAge) },
      status: { silencedBy: 'silence' in labels ? [labels['silence']] : [] },
    })),
  };
}

function listSeries({ queries, clusters }: Settings, situation: Situation, query: string | null): object[] {
  const { scrapeAge = 0, backupAge = NaN } = situation;
  const name = Object.keys(queries).find((each) => queries[each] === query) ?? '';
  const now = Date.now() / 1000;
  const series = (metric: object, value?: number): object => ({ metric, value: [now, String(value)] });
  if (name === '') {
    const values: Situation['figures'] = { measured: 1, ...situation.figures };
    return (query?.match(/(?<="figure", ")\w+/g) ?? []).flatMap((figure) =>
      figure === 'holders'
        ? (situation.holders ?? []).map((host) => series({ figure, host }, 1))
        : [series({ figure }, values[figure] ?? NaN)],
    );
  }
  return clusters.flatMap(({ name: cluster, hosts }) => {
    if (name === 'backup') return [series({ cluster }, Math.max(0, now - backupAge))];
    return hosts.map(({ name: host }) => {
      const state = situation.hosts?.[host] ?? 1;
      return series(
        { cluster, host },
        { scraped: now - scrapeAge, state, memory: 2 ** 27, disk: 12.3 }[name],
      );
    });
  });
}
