import { NO_CLIENTS } from '../../../lib/core/operator-spec';
import { findHosts } from '../../../lib/docker/agent/docker-hosts';
import { AgentGroup } from '../../../lib/docker/agent/request';
import { drill } from '../../../lib/rollout/operator/drill';
import { ReachedGroup } from '../../../lib/rollout/operator/reached-group';
import { AGENT_GROUP, FakeEngine } from '../../docker/fake-engine';
import { IO } from './stub-group';

/** The answers of a container to the questions of `status`, by their names. */
type Answers = Readonly<Record<string, { stdout?: string; stderr?: string; code?: number }>>;

const FILE = { path: '/etc/app.conf', deliveredTo: '/etc/app.conf', text: 'a\n', onChange: 'none' } as const;
const GROUP: AgentGroup = {
  ...AGENT_GROUP,
  hosts: AGENT_GROUP.hosts.map((host) => ({
    ...host,
    services: host.services.map((service) => ({ ...service, files: [FILE] })),
  })),
  operator: { ...NO_CLIENTS, drill: ['drill'], drillSender: ['sender'] },
};

/** Runs a drill on the healthy app-1, and on app-2, which is unreachable if it has no answers. */
async function runDrill(
  ofSecond: Answers | undefined,
): Promise<{ error: unknown; steps: readonly string[] }> {
  const engine = new FakeEngine((line) => {
    const mark = /node-status (\S+)/.exec(line)?.[1];
    if (mark === undefined) return line.startsWith('inspect') ? { stdout: 'running 0 0' } : {};
    const files = { stdout: /compare-files (\w+)/.exec(line)?.[1] ?? '' };
    const answers: Answers = {
      files,
      started: {},
      ready: {},
      mayStop: {},
      ...(line.includes(' app-2 ') && ofSecond),
    };
    const texts = Object.entries(answers).map(
      ([name, { stdout = '', stderr = '', code = 0 }]) =>
        `${stdout}${mark}${stderr}${mark} ${code} ${name}\n`,
    );
    return { stdout: texts.join('') };
  });
  const hosts = findHosts(engine, GROUP);
  const gone = [{ host: 'app-2', service: 'app', differing: [], problem: 'timed out' }];
  const group = new ReachedGroup(GROUP, ofSecond ? hosts : { reached: hosts.reached.slice(0, 1), gone });
  const error = await drill(group, IO).catch(String);
  return { error, steps: engine.asked.flatMap((line) => / drill (\w+)$/.exec(line)?.[1] ?? []) };
}

it('a drill begins if every host may stop', async () => {
  expect((await runDrill({})).steps).toContain('prepare');
});

it.each<[string, Answers | undefined]>([
  ['timed out', undefined],
  ['is loading', { ready: { code: 1, stderr: 'is loading' } }],
  ['a replica is behind', { mayStop: { code: 75, stderr: 'a replica is behind' } }],
  ['has files that differ', { files: { stdout: 'other\n' } }],
])('a drill kills nothing if a host reports: %s', async (reason, answers) => {
  const { error, steps } = await runDrill(answers);
  expect(error).toContain(`no spare replica:\n  app-2: ${reason}`);
  expect(steps).toEqual([]);
});
