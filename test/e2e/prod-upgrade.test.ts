import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { EcsProd, startedAnew, Uptimes } from './ecs/prod';
import { Outputs } from './support/deployment';
import { EarlierVersion } from './support/earlier-version';
import { joinLines } from './support/terraform-output';
import { connect, drain, publish } from './support/traffic';

/** Release 0.7.0, the last one whose environments could have no `clusters`. */
const RELEASE = '2523aad6';
const MESSAGES = 1000;

let prod: EcsProd;
let earlier: EarlierVersion;
let before: { readonly outputs: Outputs; readonly uptimes: Uptimes };
let converted = '';

function pathOf(file: string): string {
  return join(prod.environments.directory, file);
}

beforeAll(async () => {
  earlier = await EarlierVersion.at(RELEASE);
  prod = await EcsProd.start('e2e-prod-upgrade', '172.28.224.0/20');
});

afterAll(async () => {
  await prod.remove();
  earlier.remove();
});

describe('an environment that 0.7.0 deployed from a file without clusters', () => {
  it('has a backlog', async () => {
    prod.environments.setContext({ 'cdktf-brokers:planChecksHosts': true });
    prod.useEarlier(earlier.stacks, { hosts: 3, defaultQueueType: 'quorum' });
    const { code, output } = await prod.environments.deploy('prod');
    expect(code, output).toBe(0);
    before = { outputs: prod.outputs, uptimes: await prod.uptimes() };
    const connection = connect(before.outputs);
    expect((await publish(connection, 'orders', MESSAGES)).confirmed).toHaveLength(MESSAGES);
    await connection.close();
  });

  it('is refused with the text to paste', async () => {
    prod.environments.use();
    const { code, output } = await prod.environments.deploy('prod');
    expect(code, output).not.toBe(0);
    [converted = ''] = /(?<=has no clusters\..*\n\n)(?:.+\n)+/.exec(stripVTControlCharacters(output)) ?? [];
    expect(converted, output).toContain('plainNames: true');
  });

  it('stops before any change if plainNames is left out, and prints it', async () => {
    const [state, calls] = [
      readFileSync(pathOf('terraform.prod.tfstate'), 'utf8'),
      prod.provider.journal.length,
    ];
    writeFileSync(pathOf('environments/prod.yaml'), converted.replace(/.*plainNames.*\n/, ''));
    const { code, output } = await prod.environments.deploy('prod');
    expect(code, output).not.toBe(0);
    expect(joinLines(output)).toMatch(/Add this line to clusters\.rabbitmq:\W+plainNames: true/);
    expect(prod.provider.journal.slice(calls)).toEqual([]);
    expect(readFileSync(pathOf('terraform.prod.tfstate'), 'utf8')).toBe(state);
  });

  it('keeps its machines, load balancer, password and messages with that text', async () => {
    const calls = prod.provider.journal.length;
    writeFileSync(pathOf('environments/prod.yaml'), converted);
    const { code, output } = await prod.environments.deploy('prod');
    expect(code, output).toBe(0);
    expect(prod.provider.journal.slice(calls).filter(({ operation }) => operation !== 'update')).toEqual([]);
    expect(startedAnew(before.uptimes, await prod.uptimes(), 'machine')).toEqual([]);
    expect(prod.outputs).toEqual(before.outputs);
    await prod.expectNoChanges();
    const connection = connect(before.outputs);
    expect((await drain(connection, 'orders', MESSAGES)).size).toBe(MESSAGES);
    expect((await publish(connection, 'orders', MESSAGES)).confirmed).toHaveLength(MESSAGES);
    await connection.close();
  });
});
