import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { must, run } from '../../scripts/command';
import { Login, Row } from './contract/row';
import { Product, ROWS } from './contract/rows';
import { CommandLines, generatedSecrets, logsOf, synthesisedText } from './contract/secrets';
import type { ContractOutputs, ContractSettings } from './apps/contract';
import { containers } from './support/containers';
import { Deployment } from './support/deployment';
import { expectNoLoss } from './support/steady-traffic';
import { Traffic } from './traffic/traffic';

// The rows run one after the other, so they share a subnet.
const SUBNET = '172.26.72.0/24';

describe.each(Object.keys(ROWS) as Product[])('%s', (product) => {
  const prefix = `e2e-contract-${product}`;
  const image = `${prefix}:brief`;
  const commandLines = new CommandLines();
  let row: Row;
  let deployment: Deployment<ContractSettings>;
  let servers: readonly string[];

  async function loginOf(name?: string): Promise<Login> {
    const { endpoint, administrator, passwords } = await deployment.outputs<ContractOutputs>();
    const user = name ?? administrator;
    return { endpoint, user, password: passwords[user] ?? '' };
  }

  async function expectRoundTrip(user: string): Promise<void> {
    const traffic = await Traffic.start(row.client(await loginOf(user)));
    expect(await traffic.stop()).toMatchObject({ lost: [] });
  }

  beforeAll(async () => {
    row = (await ROWS[product]()).ROW;
    servers = row.servers.map((server) => `${prefix}-it-${server}`);
    const settings = { prefix, subnet: SUBNET, product, users: ['app'], value: row.values[0] };
    deployment = new Deployment<ContractSettings>(settings, 'contract');
    deployment.change({ images: await row.images(image) });
    await commandLines.during(deployment.mustApply());
  });

  afterAll(async () => {
    await deployment.remove();
    // Not every row builds one.
    await run('docker', ['rmi', image]);
  });

  it('serves a round trip when its deploy ends', () => expectRoundTrip('app'));

  it('refuses a wrong password', async () => {
    const login = await loginOf('app');
    expect(await row.refusalOf({ ...login, password: 'wrong' })).toMatch(row.wrongPassword);
    expect(await row.refusalOf(login)).toBe(undefined);
  });

  it('rolls a changed setting and a user more under traffic, and loses nothing', async () => {
    const [, value] = row.values;
    const traffic = await Traffic.start(row.client(await loginOf('app')));
    const began = Date.now();
    deployment.change({ users: ['app', 'late'], value });
    const deployed = commandLines.during(deployment.mustApply());
    // A failed deploy explains lost traffic, so its error comes first.
    await Promise.allSettled([deployed])
      .then(() => expectNoLoss(product, traffic))
      .finally(() => deployed);

    expect(await row.valuesOf({ administrator: await loginOf(), servers })).toEqual(servers.map(() => value));
    const rolled = (await containers(servers)).sort((one, other) => one.startedAt - other.startedAt);
    const times = [began, ...rolled.flatMap(({ stoppedAt, startedAt }) => [stoppedAt, startedAt])];
    expect(times, 'each server stops after the one before has started').toEqual(
      [...times].sort((one, other) => one - other),
    );
    const [firstStart = 0, lastStop = 0] = [rolled[0]?.startedAt, rolled.at(-1)?.stoppedAt];
    expect(traffic.countBetween(firstStart, lastStop), 'acknowledged during the roll').toBeGreaterThan(0);
  });

  it('serves the new user', () => expectRoundTrip('late'));

  it('has an empty second diff', async () => {
    expect((await deployment.plan()).output).toContain('No changes.');
  });

  it('shows no secret', async () => {
    const secrets = generatedSecrets(deployment.directory);
    const { passwords } = await deployment.outputs<ContractOutputs>();
    expect(secrets).toEqual(expect.arrayContaining(Object.values(passwords)));
    const names = (
      await must('docker', 'ps', '--all', `--filter=name=^${prefix}-`, '--format={{.Names}}')
    ).split('\n');
    const tops = await Promise.all(servers.map((server) => must('docker', 'top', server)));
    // Each sign proves that the right text was read.
    const places = [
      { place: 'transcript', text: deployment.transcript, sign: 'Apply complete!' },
      { place: 'cdktf.out', text: synthesisedText(deployment.directory), sign: prefix },
      { place: 'logs', text: await logsOf(names), sign: ':' },
      { place: 'docker inspect', text: await must('docker', 'inspect', ...names), sign: '"Env"' },
      { place: 'docker top', text: tops.join('\n'), sign: 'PID' },
      { place: 'process list', text: commandLines.text, sign: deployment.directory },
    ];
    for (const { place, text, sign } of places) {
      const shown = secrets.filter((secret) => text.includes(secret)).length;
      expect({ place, read: text.includes(sign), shown }).toEqual({ place, read: true, shown: 0 });
    }
  });

  it('leaves nothing when it is destroyed', async () => {
    expect(await deployment.leftovers()).toEqual(expect.arrayContaining([...servers]));
    const { code, output } = await deployment.applyDestroy();
    expect(code, output).toBe(0);
    expect(await deployment.leftovers()).toEqual([]);
  });
});
