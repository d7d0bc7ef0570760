import { TerraformStack, Testing } from 'cdktf';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { commandPrefix, withCommandPrefix } from '../../lib/core/model/command-prefix';
import { DeploySummary } from '../../lib/core/deploy-summary';
import { ValidationError } from '../../lib/core/model/errors';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { wrapText } from '../../lib/rollout/status/host-lines';
import { ValkeyReplication } from '../../lib/valkey';
import { run } from '../../scripts/command';
import { ROOT } from '../docs/repository';

afterEach(() => {
  vi.unstubAllEnvs();
  Reflect.deleteProperty(process.versions, 'pnp');
});

it("is npx, or yarn with Plug'n'Play", () => {
  expect(commandPrefix()).toBe('npx');
  Object.assign(process.versions, { pnp: '3' });
  expect(withCommandPrefix('Run: npx cdktf deploy prod')).toBe('Run: yarn cdktf deploy prod');
});

describe('beside a bundle', () => {
  beforeEach(() => {
    vi.stubEnv('BROKERS_BUNDLE', '/srv/bundle/.offline/images');
  });

  it.each([
    [
      'A=b npx cdktf deploy, npx cdktf-brokers status',
      'A=b ./offline cdktf deploy, ./offline cdktf-brokers status',
    ],
    ['./offline npx cdktf diff', './offline npx cdktf diff'],
    ['start it with node or npx tsx main.ts', 'start it with node or npx tsx main.ts'],
  ])('%s becomes %s', (text, printed) => {
    expect(withCommandPrefix(text)).toBe(printed);
  });

  it('an error of synth names the launcher', () => {
    expect(new ValidationError('tls', 'run npx cdktf-brokers certificates').message).toBe(
      'tls: run ./offline cdktf-brokers certificates',
    );
  });

  it('the outputs name the launcher', () => {
    const stack = new TerraformStack(Testing.app(), 'prod');
    const platform = new DockerPlatform(stack, 'docker');
    new ValkeyReplication(stack, 'cache', { platform }).addUser('app', { keys: ['a'] });
    new DeploySummary(stack, 'summary');
    const shown = Testing.synth(stack, true);
    expect(shown).toContain('./offline cdktf-brokers connect cache --user app');
    // States store the address of the key's guard, so its advice cannot depend on the computer.
    expect(shown.replace(/^.*terraform_data\.backupKeys.*$/gm, '')).not.toContain('npx');
  });

  it('a command is not broken over lines', () => {
    const command = './offline cdktf-brokers restart prod prod-rabbitmq-2';
    expect(wrapText(`${'word '.repeat(16)}${command}`).at(-1)).toBe(`  ${command}`);
  });

  it('the help names the launcher', async () => {
    const { output } = await run(process.execPath, [
      join(ROOT, 'dist/lib/command/main.js'),
      'adopt',
      '--help',
    ]);
    expect(output).toContain('./offline cdktf synth\n  ./offline cdktf-brokers adopt prod');
  });
});

it('no message has a command of ours without a prefix', () => {
  const main = readFileSync(join(ROOT, 'lib/command/main.ts'), 'utf8');
  const names = [...main.matchAll(/^ {4}'?([a-z-]+)'?: async/gm)].map(([, name]) => name);
  const bare = new RegExp(`(?<!npx |} |Written by |; \`)cdktf-brokers (${names.join('|')})\\b`);
  const isComment = (line: string): boolean => /^\s*(\/?\*|\/\/|#|%)/.test(line);
  const found = readdirSync(join(ROOT, 'lib'), { recursive: true, encoding: 'utf8' })
    .filter((path) => /\.(ts|sh|py|erl|script|pl)$/.test(path))
    .flatMap((path) =>
      readFileSync(join(ROOT, 'lib', path), 'utf8')
        .split('\n')
        .filter((line) => !isComment(line) && bare.test(line))
        .map((line) => `${path}: ${line.trim()}`),
    );
  expect(names).toContain('switch-over');
  expect(found).toEqual([]);
});
