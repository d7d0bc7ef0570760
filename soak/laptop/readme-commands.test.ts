// Follows each README from top to bottom in one shell, with OpenTofu and without Terraform.
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { run } from '../../scripts/command';
import { MachineCloud, MachineNetwork, startMachineCloud } from '../../simulator/lib';
import { listReadmeSteps, READMES, ReadmeStep } from '../../test/docs/readme-steps';
import { CurrentEngine } from '../../test/e2e/engine/current-engine';
import { runningOn } from '../../test/e2e/engine/restart';
import { allowDebianBuilds, succeeding } from '../../test/e2e/support/first-project';
import { Laptop, NEWEST } from './laptop';

const ENGINE = { subnet: '172.30.82.0/24', address: '172.30.82.11' };
const CLOUD_CIDR = '172.26.248.0/22';
/** The checkout's own scripts. test/e2e/demo.test.ts and test/e2e/prod.test.ts cover the demos. */
const CHECKOUT_SCRIPTS = ['npm run demo', 'npm run demo -- --down', 'npm test', 'npm run demo:prod'];
/** Tests cannot reach these mirrors, and the Chinese README says to remove them outside China. */
const MIRRORS = / --mirrors china|, mirrors: 'china'|^mirrors: china\n/gm;

/** A reader's shell. The Docker engine and the cloud start when a command first needs them. */
class Reader {
  /** The commands that set a variable or change the folder. Each later command repeats them first. */
  private readonly shellState: string[] = [];
  private readonly cleanUps: (() => unknown)[] = [];
  private engine: CurrentEngine | undefined;
  private cloud: MachineCloud | undefined;

  public constructor(private readonly laptop: Laptop) {}

  /** Follows one step, and checks its result. */
  public async follow({ kind, text }: ReadmeStep): Promise<void> {
    if (kind === 'program') await this.replaceProgram(text);
    else if (kind === 'environment') await this.replaceEnvironment(text);
    else if (/\b(?:export|cd) /.test(text)) await this.changeShell(text);
    else if (text.includes('npm pack')) await this.pack(text);
    else if (/ prod\b/.test(text)) await this.runOnCloud(text);
    else if (text.endsWith('cdktf deploy')) await this.deploy(text);
    else if (text.endsWith('cdktf diff')) await this.preview(text);
    else if (text.includes(' drill '))
      expect(await this.run(`${text} --yes`)).toMatch(/[1-9]\d* confirmed, 0 lost/);
    else await this.run(text);
  }

  public async remove(): Promise<void> {
    for (const cleanUp of this.cleanUps.toReversed()) await cleanUp();
    this.laptop.remove();
  }

  private inShell(line: string): string {
    return [...this.shellState, line].join(' && ');
  }

  private run(line: string): Promise<string> {
    return succeeding(this.laptop.run(this.laptop.repository, this.inShell(line)));
  }

  private async pathOf(file: string): Promise<string> {
    return join((await this.run('pwd')).trim(), file);
  }

  private async changeShell(line: string): Promise<void> {
    await this.run(line);
    this.shellState.push(`{ ${line.replace(/^mkdir \S+ && /, '')}; }`);
  }

  private async pack(line: string): Promise<void> {
    const { repository } = this.laptop;
    await succeeding(this.laptop.run(repository, line));
    expect(readdirSync(repository)).toContainEqual(expect.stringMatching(/^cdktf-brokers-.*\.tgz$/));
  }

  private async replaceProgram(text: string): Promise<void> {
    const file = await this.pathOf('main.mts');
    expect(existsSync(file), 'init has written the file that the README names').toBe(true);
    writeFileSync(file, text);
    await this.run('npx cdktf synth');
  }

  private async replaceEnvironment(text: string): Promise<void> {
    // RabbitMQ keeps as much disk space free as it has memory. A simulated disk has only 8 GiB.
    const simulated = text
      .replace(/10\.\d+\.0\.0\/\d+/g, CLOUD_CIDR)
      .replace('slot: 1', '$&, memoryMiB: 1024');
    writeFileSync(await this.pathOf('environments/prod.yaml'), simulated);
    allowDebianBuilds(await this.pathOf('.'));
    await this.run('npx cdktf synth');
  }

  private async deploy(line: string): Promise<void> {
    this.engine ??= await this.startEngine();
    const { code, output, hasAsked } = await this.laptop.inTerminal(
      this.laptop.repository,
      this.inShell(line),
    );
    expect({ code, hasAsked }, output).toEqual({ code: 0, hasAsked: true });
    expect(await runningOn(this.engine)).toContain('rabbitmq-3');
    expect(output).toContain('127.0.0.1:5672');
  }

  private async preview(line: string): Promise<void> {
    const file = await this.pathOf('main.mts');
    const program = readFileSync(file, 'utf8');
    writeFileSync(
      file,
      program.replace('order.*', 'order.#').replace('hosts: 3', '$&, heartbeatSeconds: 30'),
    );
    expect(await this.run(line)).toMatch(/reconfigures without a restart[^]*restarts one host at a time/);
  }

  /** The simulator's files and Debian's builds need this process's user, and more programs than the laptop has. */
  private async runOnCloud(line: string): Promise<void> {
    this.cloud ??= await this.startCloud();
    const { environment, repository } = this.laptop;
    const folders = (process.env['PATH'] ?? '').split(delimiter);
    const env = {
      ...process.env,
      ...this.cloud.environment,
      PATH: [environment['PATH'], ...folders.filter((each) => !existsSync(join(each, 'terraform')))].join(
        delimiter,
      ),
    };
    const command = this.inShell(line.replace('cdktf deploy prod', '$& --auto-approve'));
    const output = await succeeding(run('sh', ['-c', command], { cwd: repository, env }));
    if (line.includes(' connect ')) expect(output).toContain('amqps://shop:');
  }

  private async startEngine(): Promise<CurrentEngine> {
    const network = await MachineNetwork.create('e2e-readme-commands', ENGINE.subnet);
    this.cleanUps.push(() => network.remove());
    const engine = await CurrentEngine.start(network, ENGINE.address);
    this.cleanUps.push(() => {
      engine.remove();
    });
    await engine.provideRabbitMq();
    this.laptop.environment['DOCKER_CONFIG'] = await this.laptop.copy(engine.configuration, '.docker');
    return engine;
  }

  private async startCloud(): Promise<MachineCloud> {
    const network = await MachineNetwork.create('e2e-readme-cloud', CLOUD_CIDR);
    const servicesFolder = mkdtempSync(join(tmpdir(), 'readme-services-'));
    this.cleanUps.push(async () => {
      await network.remove();
      rmSync(servicesFolder, { recursive: true });
    });
    const cloud = await startMachineCloud(network, undefined, { servicesFolder });
    this.cleanUps.push(() => {
      cloud.stop();
    });
    return cloud;
  }
}

describe.each(READMES)('%s', (page) => {
  const steps = listReadmeSteps(page)
    .filter(({ text }) => !CHECKOUT_SCRIPTS.includes(text))
    .map(({ kind, text }) => ({ kind, text: text.replace(MIRRORS, '') }));
  let laptop: Laptop;
  let reader: Reader;
  let hasFailed = false;

  beforeAll(async () => {
    laptop = await Laptop.create(NEWEST);
    reader = new Reader(laptop);
    await laptop.switchToOpenTofu();
  });

  afterAll(() => reader.remove());

  // Each step builds on those before it.
  beforeEach(({ skip, onTestFailed }) => {
    skip(hasFailed);
    onTestFailed(() => {
      hasFailed = true;
    });
  });

  it('starts with OpenTofu alone, and no variable that names it', async () => {
    const line = 'command -v terraform; command -v tofu; echo "${TERRAFORM_BINARY_NAME-unset}"';
    const { stdout } = await laptop.run(laptop.home, line);
    expect(stdout.trim().split('\n')).toEqual([join(laptop.home, 'bin/tofu'), 'unset']);
  });

  it.each(steps.map((step) => [step.kind === 'command' ? step.text : `the ${step.kind}`, step] as const))(
    'works: %s',
    async (_, step) => {
      await expect(reader.follow(step)).resolves.toBeUndefined();
    },
  );
});
