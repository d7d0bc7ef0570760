import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { CommandResult, must } from '../../scripts/command';
import { ROOT } from '../../scripts/load';
import type { DefaultsSettings } from './apps/defaults';
import { Deployment } from './support/deployment';
import { EarlierVersion } from './support/earlier-version';
import { frugalImages } from './support/test-images';
import { connect, publish } from './support/traffic';

/** The last release in which Terraform has the volumes. */
const COMMIT = '2523aad6';
const PROGRAM = 'test/e2e/apps/defaults';
const PREFIX = 'e2e-kept';
const VOLUME = `${PREFIX}-it-1-data`;
const MESSAGES = 20;
const deployment = new Deployment<DefaultsSettings>({
  prefix: PREFIX,
  subnet: '172.31.98.0/24',
  image: frugalImages().rabbitmq,
  clusters: { it: 1 },
  platform: { deletionProtection: true },
});
let earlier: EarlierVersion | undefined;

async function countMessages(): Promise<number> {
  const connection = connect(await deployment.outputs());
  try {
    return (await connection.queueDeclare({ queue: 'orders', passive: true })).messageCount;
  } finally {
    await connection.close();
  }
}

async function expectRejected(run: () => Promise<CommandResult>, error: string): Promise<string> {
  const before = await deployment.leftovers();
  const { code, output } = await run();
  const text = output.replace(/\s+/g, ' ');
  expect(text).toContain(error);
  expect(code).toBe(1);
  expect(await deployment.leftovers()).toEqual(before);
  return text;
}

beforeAll(async () => {
  earlier = await EarlierVersion.at(COMMIT, { program: `${PROGRAM}.ts` });
  deployment.use(earlier.compiled(PROGRAM));
  await deployment.mustApply();
  deployment.use(join(ROOT, 'dist', `${PROGRAM}.js`));
  deployment.change({ platform: {} });
});

afterAll(async () => {
  await deployment.remove();
  earlier?.remove();
});

it('the first run after an upgrade neither destroys nor removes a cluster', async () => {
  const connection = connect(await deployment.outputs());
  await publish(connection, 'orders', MESSAGES);
  await connection.close();
  const error = `This plan would delete the volumes ${VOLUME},`;
  await expectRejected(() => deployment.applyDestroy(), error);
  deployment.change({ clusters: {} });
  await expectRejected(() => deployment.apply(), error);
});

it('an upgrade keeps the volume, and takes it out of the state', async () => {
  await deployment.outputOf({ clusters: { it: 1 } });
  expect(await countMessages()).toBe(MESSAGES);
  expect(readFileSync(deployment.stateFile, 'utf8')).not.toContain('"type": "docker_volume"');
  expect((await deployment.plan()).output).toContain('No changes.');
});

it('a removed cluster keeps its data, and has it when it is declared again', async () => {
  expect(await deployment.outputOf({ clusters: {} })).toContain(`docker volume rm ${VOLUME}`);
  expect(await deployment.leftovers()).toEqual([`${PREFIX}-network`, VOLUME]);
  expect(await deployment.outputOf({ clusters: { it: 1 } })).toContain('reusing the data');
  expect(await countMessages()).toBe(MESSAGES);
});

it('a host that leaves keeps its data under another name, and a later one starts empty', async () => {
  await deployment.outputOf({ clusters: { it: 3 } });
  await must('docker', 'exec', `${PREFIX}-it-3`, 'touch', '/var/lib/rabbitmq/old');
  const printed = await deployment.outputOf({ clusters: { it: 1 } });
  const [kept] = /e2e-kept-it-3-data\.left-\w+/.exec(printed) ?? [];
  const look = ['--rm', `--volume=${kept}:/kept`, '--entrypoint=ls', deployment.settings.image, '/kept'];
  expect((await must('docker', 'run', ...look)).split('\n')).toContain('old');
  expect(await deployment.leftovers()).not.toContain(`${PREFIX}-it-3-data`);
  expect(await countMessages()).toBe(MESSAGES);
});

it('a destroy keeps the data, and prints the confirmation with which a new state reuses it', async () => {
  const { administrator_password: password } = await deployment.outputs();
  const { code, output } = await deployment.applyDestroy();
  expect(code, output).toBe(0);
  await expectRejected(() => deployment.apply(), 'A destroy has kept them');
  deployment.environment['BROKERS_TAKE_OVER'] = /BROKERS_TAKE_OVER=(\S+)/.exec(output)?.[1];
  await deployment.mustApply();
  deployment.environment = {};
  expect((await deployment.outputs()).administrator_password).not.toBe(password);
  expect(await countMessages()).toBe(MESSAGES);
});

it('a program without any construct of this library deletes no volume', async () => {
  await must('docker', 'rm', '--force', `${PREFIX}-it-1`);
  await deployment.outputOf({ platform: 'none' });
  expect(await deployment.leftovers()).toContain(VOLUME);
});

it("removalPolicy 'delete' deletes the volumes of a removed cluster, and a destroy those that were kept", async () => {
  const error = await deployment.errorOf({ platform: { removalPolicy: 'delete' } });
  deployment.environment['BROKERS_TAKE_OVER'] = /BROKERS_TAKE_OVER=(\S+)/.exec(error)?.[1];
  await deployment.mustApply();
  expect(await deployment.outputOf({ clusters: {} })).toContain(`deleted the volumes ${VOLUME}`);
  expect(await deployment.leftovers()).not.toContain(VOLUME);
  expect(await deployment.applyDestroy()).toMatchObject({ code: 0 });
  expect(await deployment.leftovers()).toEqual([]);
});
