// Runs the manual's recipes on this machine. Needs a JDK and Maven.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must, run } from '../../scripts/command';
import { stretched } from '../../scripts/time-limit';
import { readRecipe } from '../../test/e2e/applications/recipes';
import { BRIEF_JAVA } from '../../test/e2e/support/java-process';
import { fetchArtifacts } from '../../test/e2e/support/maven';
import { installPythonPackages } from '../../test/e2e/support/python-packages';

const ARTIFACTS = [
  'org.springframework.boot:spring-boot-starter-data-redis:4.2.1',
  'org.springframework.boot:spring-boot-starter-cache:4.2.1',
  'org.springframework.session:spring-session-data-redis:4.2.0',
  'org.springframework:spring-web:7.1.1',
  'jakarta.servlet:jakarta.servlet-api:6.1.0',
  'org.redisson:redisson:4.8.0',
];
const CLASS_PATH = ['-cp', '.:target/dependency/*'];
const TRUST_STORE = { file: 'trusted.p12', password: 'changeit' };
const BULLMQ_JOB = `const { Queue, QueueEvents, Worker } = require('bullmq');
  const [queue, events] = [new Queue('jobs', { connection }), new QueueEvents('jobs', { connection })];
  new Worker('jobs', async ({ data }) => data * 2, { connection });
  events.waitUntilReady().then(() => queue.add('double', 21)).then(async (job) => {
    process.stdout.write(String(await job.waitUntilFinished(events)));
    process.exit();
  });`;

/** The forms of each recipe, in the order of the manual. */
export const ROUTES = ['pair', 'sentinels'] as const;
type Route = (typeof ROUTES)[number];

/** Runs a small application of each framework. Each method takes the output of `connect`, and returns its own. */
export class Frameworks {
  private usesTls = false;

  public constructor(private readonly folder: string) {}

  public async install(): Promise<void> {
    await Promise.all([
      fetchArtifacts(this.folder, ARTIFACTS),
      installPythonPackages(this.folder, 'celery==5.7.0', 'redis==8.2.1', 'packaging'),
      must('npm', 'install', `--prefix=${this.folder}`, '--ignore-scripts', 'bullmq@6.9', 'ioredis@6.2'),
    ]);
    await this.compile('SpringCache', readRecipe('Valkey', 'Spring Data Redis', 'java'));
  }

  /** Gives the CA to all frameworks but Spring, which gets it from `connect`. */
  public async trust(ca: string): Promise<void> {
    this.write('ca.pem', ca);
    const store = ['-keystore', TRUST_STORE.file, '-storepass', TRUST_STORE.password];
    await this.run('', 'keytool', '-importcert', '-noprompt', '-file', 'ca.pem', ...store);
    this.usesTls = true;
  }

  public runSpring(properties: string, profile = 'default'): Promise<string> {
    this.write('application.properties', properties, readRecipe('Valkey', 'Spring Data Redis', 'properties'));
    const options = ['--spring.main.web-application-type=none', '--spring.cache.type=redis'];
    return this.runJava('', 'SpringCache', ...options, `--spring.profiles.active=${profile}`);
  }

  public async runRedisson(variables: string, route: Route): Promise<string> {
    await this.compile('RedissonLock', readRecipe('Valkey', 'Redisson', 'java', ROUTES.indexOf(route)));
    const { file, password } = TRUST_STORE;
    const trust = [`-Djavax.net.ssl.trustStore=${file}`, `-Djavax.net.ssl.trustStorePassword=${password}`];
    return this.runJava(variables, ...(this.usesTls ? trust : []), 'RedissonLock');
  }

  public runBullMq(variables: string, route: Route): Promise<string> {
    this.write('job.cjs', readRecipe('Valkey', 'BullMQ', 'js', ROUTES.indexOf(route)), BULLMQ_JOB);
    const trust = this.usesTls ? ['NODE_EXTRA_CA_CERTS=ca.pem'] : [];
    return this.run(variables, 'env', ...trust, process.execPath, 'job.cjs');
  }

  public runCelery(variables: string, route: Route): Promise<string> {
    const forTls = route === 'pair' ? [2] : [2, 3];
    const blocks = [ROUTES.indexOf(route), ...(this.usesTls ? forTls : [])];
    this.write('celeryconfig.py', ...blocks.map((index) => readRecipe('Valkey', 'Celery', 'python', index)));
    const python = ['python/bin/python', '-B', join(__dirname, 'programs/celery_job.py')];
    return this.run(variables, 'env', 'CELERY_CONFIG_MODULE=celeryconfig', ...python);
  }

  private async compile(name: string, recipe: string): Promise<void> {
    const source = readFileSync(join(__dirname, 'programs', `${name}.java`), 'utf8');
    this.write(`${name}.java`, source.replace('// RECIPE', recipe));
    await this.run('', 'javac', '-J-XX:TieredStopAtLevel=1', '-proc:none', ...CLASS_PATH, `${name}.java`);
  }

  private runJava(variables: string, ...args: readonly string[]): Promise<string> {
    return this.run(variables, 'java', ...BRIEF_JAVA.split(' '), ...CLASS_PATH, ...args);
  }

  private write(name: string, ...parts: readonly string[]): void {
    writeFileSync(join(this.folder, name), parts.join('\n'), { mode: 0o600 });
  }

  private async run(variables: string, ...command: readonly string[]): Promise<string> {
    this.write('variables', variables);
    const script = `set -a; . ./variables; exec timeout -s KILL ${stretched(60)} "$@"`;
    const { code, stdout, output } = await run('sh', ['-c', script, 'sh', ...command], { cwd: this.folder });
    if (code !== 0) throw new Error(output);
    return stdout.trim();
  }
}
