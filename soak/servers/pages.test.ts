// Follows docs/servers.md and docs/environments.md in a folder that has only the installed package.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import { ROOT } from '../../scripts/load';
import { Servers } from '../../simulator/lib';
import { EmptyProject } from '../../test/package/empty-project';
import { ROWS } from '../../test/e2e/contract/rows';
import { FirstProject, loginIn, succeeding } from '../../test/e2e/support/first-project';
import { expectNoLoss } from '../../test/e2e/support/steady-traffic';
import { Traffic } from '../../test/e2e/traffic/traffic';

const NETWORK = '172.25.6.';
const LIMIT_MILLISECONDS = 1_200_000;
const installed = new EmptyProject([]);
let servers: Servers;

/** Reads a section of a page, with the addresses of this test. */
function sectionOf(page: string, heading: string): { text: string; program: string } {
  const sections = readFileSync(join(ROOT, 'docs', page), 'utf8').split(/^## /m);
  const text = (sections.find((each) => each.startsWith(heading)) ?? '').replaceAll('10.0.0.', NETWORK);
  return { text, program: /```ts\n([^`]+)/.exec(text)?.[1] ?? '' };
}

beforeAll(() => installed.install('.'));

beforeEach(async () => {
  servers = await Servers.start('e2e-servers-pages', `${NETWORK}0/24`);
});

afterEach(() => servers.remove());

afterAll(() => {
  installed.remove();
});

it(
  'walks through the three servers step by step',
  async () => {
    const { text, program } = sectionOf('servers.md', 'Three servers, step by step');
    const [init = [], ...commands] = (text.match(/(?<=^npx )[^#\n]+/gm) ?? []).map((line) =>
      line.trim().split(' '),
    );
    const project = new FirstProject(installed, 'rabbitmq');
    await project.init(
      () => program.replace('{ machines }', `{ machines, sshConfig: '${servers.sshConfig}' }`),
      ...init.slice(3),
    );
    const told: Record<string, string> = {};
    for (const [tool, command = '', ...words] of commands)
      told[command] = await succeeding(
        tool === 'cdktf'
          ? project.cdktf(command, '--auto-approve')
          : project.brokers(command, ...words, ...(command === 'drill' ? ['--yes'] : [])),
      );
    expect(told['check']).toMatch(/VIP +.*ok/);
    expect(told['cli']).toMatch(/Running Nodes\s+(rabbit@orders-\d\s+){3}/);
    expect(told['drill']).toContain(' 0 lost');
    expect(told['reboot']?.match(/: rebooting/g)).toHaveLength(3);
    const login = loginIn(told['connect'] ?? '');
    expect(login.endpoint).toBe(`${NETWORK}100:6672`);
    expect(await (await ROWS.rabbitmq()).ROW.errorOf(login)).toBeUndefined();
  },
  LIMIT_MILLISECONDS,
);

it.each([
  ['kafka', 10_092, {}],
  ['rocketmq', 9081, { consumerGroups: { orders: {} } }],
] as const)(
  'deploys %s from YAML, behind a pair on its own machines',
  async (product, port, declared) => {
    const project = new FirstProject(installed, product);
    await project.init(() => sectionOf('environments.md', 'In your own project').program);
    const events = {
      product,
      frontEnd: 'haproxy-keepalived',
      floatingAddress: `${NETWORK}100`,
      topics: { orders: {} },
      users: { app: { produce: ['orders'], consume: ['orders'], groups: ['orders'] } },
      ...declared,
    };
    mkdirSync(join(project.directory, 'environments'));
    writeFileSync(
      join(project.directory, 'environments/prod.yaml'),
      stringify({
        machines: servers.logins,
        sshConfig: servers.sshConfig,
        clients: [`${NETWORK}0/24`],
        clusters: { events },
      }),
    );
    await succeeding(project.brokers('images'));
    const endpoint = `${NETWORK}100:${port}`;
    expect(await succeeding(project.cdktf('deploy', 'prod', '--auto-approve'))).toContain(`= ${endpoint}`);
    expect(await succeeding(project.cdktf('diff', 'prod'))).toContain('No changes.');

    const login = await project.login('prod-events');
    const client = (await ROWS[product]()).ROW.client({ ...login, endpoint });
    onTestFinished(() => client.close());
    const traffic = await Traffic.start(client);
    await traffic.goesOn();
    await expectNoLoss(`${product} through a pair`, traffic);
  },
  LIMIT_MILLISECONDS,
);
