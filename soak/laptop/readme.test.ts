import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellQuote } from '../../lib/core/node/container-options';
import { eventually } from '../../scripts/command';
import { ROOT } from '../../scripts/load';
import { MachineNetwork } from '../../simulator/lib';
import { codeOf, firstCommands, readTutorial, sectionsOf } from '../../test/docs/repository';
import { CurrentEngine } from '../../test/e2e/engine/current-engine';
import { runningOn } from '../../test/e2e/engine/restart';
import { succeeding } from '../../test/e2e/support/first-project';
import { Laptop, NEWEST } from './laptop';

const [INSTALL, INIT, DEPLOY] = firstCommands();
const [UMASK = ''] = readTutorial('Deploy');
const TUTORIAL = join(ROOT, 'docs/tutorial.md');
const CONNECT = 'npx cdktf-brokers connect rabbitmq --user app';

let network: MachineNetwork;
let engine: CurrentEngine;
let laptop: Laptop;
let folder: string;

beforeAll(async () => {
  network = await MachineNetwork.create('e2e-readme', '172.30.81.0/24');
  [engine, laptop] = await Promise.all([CurrentEngine.start(network, '172.30.81.11'), Laptop.create(NEWEST)]);
  await engine.provideRabbitMq();
  laptop.environment['DOCKER_CONFIG'] = await laptop.copy(engine.configuration, '.docker');
  await laptop.switchToOpenTofu();
  const [, name = '', value] = /`export (\w+)=(tofu)`/.exec(readFileSync(TUTORIAL, 'utf8')) ?? [];
  laptop.environment[name] = value;
  folder = await laptop.folder('empty');
});

afterAll(async () => {
  await network.remove();
  engine.remove();
  laptop.remove();
});

describe("the README's three commands, in an empty folder", () => {
  it('meet a user who is not root, the newest Node.js and npm, a current Docker, and no Terraform or compiler', async () => {
    const line = `node -p 'process.getuid() + " " + process.version' && npm -v && docker version -f {{.Server.Version}}`;
    const [user, node, npm, docker] = (await succeeding(laptop.run(folder, line))).split(/\s+v?/);
    expect([node, npm].map((version = '') => Number.parseInt(version, 10))).toEqual([
      NEWEST.node,
      NEWEST.npm,
    ]);
    expect(Number.parseInt(docker ?? '', 10)).toBeGreaterThanOrEqual(28);
    expect(user).toMatch(/^[1-9]/);
    const missing = 'for each in terraform cc c++ gcc g++ make python3; do command -v $each; done';
    expect((await laptop.run(folder, missing)).output).toBe('');
  });

  it('install the package from its git URL', async () => {
    expect(await succeeding(laptop.run(folder, INSTALL))).toMatch(/added \d+ packages/);
  });

  it('write a project, and name the third command', async () => {
    expect(await succeeding(laptop.run(folder, INIT))).toContain(`Next:\n\n  ${DEPLOY}\n`);
  });

  it('deploy after an approval in the terminal, and end with the address and the next command', async () => {
    const { code, output, hasAsked } = await laptop.inTerminal(folder, `${UMASK} && ${DEPLOY}`);
    expect({ code, hasAsked }, output).toEqual({ code: 0, hasAsked: true });
    const lines = output.split('\n').filter((line) => /\w/.test(line));
    expect(lines.slice(-7).map((line) => line.trim())).toEqual([
      'addresses =',
      'rabbitmq: 127.0.0.1:5672',
      'rabbitmq web page: http://127.0.0.1:15672/',
      'next =',
      CONNECT,
      'npx cdktf-brokers connect rabbitmq --page',
      'notices = none',
    ]);
    expect(await runningOn(engine)).toEqual(
      expect.arrayContaining(['rabbitmq-1', 'rabbitmq-2', 'rabbitmq-3']),
    );
  });

  it('leave a RabbitMQ through which a third-party client sends and receives', async () => {
    const { stdout: url, output } = await laptop.run(folder, CONNECT);
    expect(url, output).toMatch(/^amqp:\/\/app:\w+@127\.0\.0\.1:5672\//);
    expect(await engine.clients(url.trim(), 1)).toBe('1 served\n');
  });
});

// test/docs/tutorial.test.ts checks that the tutorial begins with those three commands.
describe('the rest of the tutorial', () => {
  let url = '';
  const run = (line: string): Promise<string> => succeeding(laptop.run(folder, line));

  async function approve(line: string): Promise<void> {
    const { code, output, hasAsked } = await laptop.inTerminal(folder, line);
    expect({ code, hasAsked }, output).toEqual({ code: 0, hasAsked: true });
  }

  /** Clients run on the engine's machine, because the ports are published on its loopback address. */
  function runClient(line: string): Promise<string> {
    return engine.machine.execOrThrow(
      `cd /opt && export PATH=/opt:$PATH AMQP_URL=${shellQuote(url)} && ${line}`,
    );
  }

  function listStartTimes(): Promise<string> {
    return engine.machine.execOrThrow(
      'docker inspect -f {{.State.StartedAt}} rabbitmq-1 rabbitmq-2 rabbitmq-3',
    );
  }

  it('sends a message', async () => {
    const [program = '', install = '', setUrl = '', send = ''] = readTutorial('Send a message');
    await run(install);
    url = (await laptop.run(folder, `${setUrl} && printf %s "$AMQP_URL"`)).stdout.trim();
    await engine.machine.put({ '/opt/send.mjs': program });
    expect(await runClient(send)).toBe('confirmed');
  });

  it('finds it on the management page, with the printed credentials', async () => {
    const [connect = ''] = readTutorial('Open the management page');
    const [, page, user, password] =
      /URL: +(\S+)\nUser: +(\S+)\nPassword: (\S+)/.exec(await run(connect)) ?? [];
    expect(page).toBe('http://127.0.0.1:15672/');
    const options = JSON.stringify({ headers: { authorization: `Basic ${btoa(`${user}:${password}`)}` } });
    const program = `fetch('${page}api/queues/%2F/orders', ${options}).then((got) => got.text()).then(console.log)`;
    await eventually('the page counts the message', 60, async () => {
      expect(JSON.parse(await runClient(`node -e ${shellQuote(program)}`))).toMatchObject({ messages: 1 });
      return true;
    });
  });

  it('adds a queue without a restart, as the diff says', async () => {
    const [line = '', diff = '', deploy = '', list = ''] = readTutorial('Change the cluster');
    const main = join(folder, 'main.mts');
    writeFileSync(main, readFileSync(main, 'utf8').replace('app.synth();', `${line}$&`));
    const started = await listStartTimes();
    expect(await run(diff)).toMatch(/reconfigures without a restart[^]*invoices[^]*to destroy/);
    await approve(deploy);
    expect((await run(list)).split('\n')).toEqual(expect.arrayContaining(['orders\t1', 'invoices\t0']));
    expect(await listStartTimes()).toBe(started);
  });

  it('loses nothing in a drill', async () => {
    const [drill = ''] = readTutorial('Kill a broker');
    const report = await run(`${drill} --yes`);
    expect(report).toMatch(/[1-9]\d* confirmed, 0 lost/);
    const maskNumbers = (text: string): string => text.replace(/\d[\d.,]*/g, 'N').replace(/ +/g, ' ');
    const blocks = codeOf(sectionsOf('README.md').get('Test a failover') ?? '');
    const shown = blocks.find(({ language }) => language === 'text')?.text ?? '';
    expect(shown).toContain('0 lost');
    expect(maskNumbers(report)).toContain(maskNumbers(shown));
  });

  it('receives the message', async () => {
    const [program = '', receive = ''] = readTutorial('Receive the message');
    await engine.machine.put({ '/opt/receive.mjs': program });
    expect(await runClient(receive)).toBe('hello');
  });

  it('destroys the containers and their data', async () => {
    const [destroy = ''] = readTutorial('Destroy the cluster');
    await approve(destroy);
    expect(
      await engine.machine.execOrThrow('docker ps -aq && docker volume ls -q --filter name=rabbitmq'),
    ).toBe('');
  });
});
