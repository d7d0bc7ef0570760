import { TerraformStack, Testing } from 'cdktf';
import * as brokers from '../../../lib';
import { shortDigest } from '../../../lib/core/model/text/digest';
import { Effect, EFFECTS } from '../../../lib/rollout/delivery/effects';
import { TerraformFolder } from '../../core/terraform/folder';
import { CHANGES, declareStack, docker, ecs, PLATFORMS, Program, Resources } from './changed-programs';

const NO_RESTART = 'reconfigures without a restart';
const RESTART = 'restarts one host at a time';
const SENTENCES: Partial<Record<Effect, string>> = {
  [EFFECTS.noRestart]: NO_RESTART,
  [EFFECTS.serverDecides]: 'possibly restarts one host at a time',
  [EFFECTS.restart]: RESTART,
  [EFFECTS.fullStop]: 'stops all hosts at once',
};
const INSTANCES = 'starts (+), stops (-), may restart (~)';

interface Synthesised {
  readonly resource: { readonly terraform_data: Resources };
  readonly locals: Readonly<Record<string, string>>;
}

/** Keeps the summary and the triggers of its steps. A constant stands for each value of another resource. */
function extractSummary(stack: TerraformStack): object {
  new brokers.DeploySummary(stack, 'summary');
  const { resource, locals } = JSON.parse(Testing.synth(stack, true)) as Synthesised;
  const own = Object.entries(locals).filter(([name]) => name.startsWith('zz_summary_'));
  const steps = own.map(([local]) => {
    const name = local.slice('zz_summary_'.length);
    const json = JSON.stringify(resource.terraform_data[name]?.triggers_replace, (_, value: unknown) => {
      if (typeof value !== 'string' || !/(?<!\$)\$\{/.test(value)) return value;
      return value.startsWith('${sensitive(') ? `\${sensitive("${shortDigest(value)}")}` : shortDigest(value);
    });
    return [name, { triggers_replace: JSON.parse(json) as unknown }] as const;
  });
  const { zz_summary: summary, summarySubjects } = resource.terraform_data;
  return {
    locals: Object.fromEntries(own),
    resource: { terraform_data: { ...Object.fromEntries(steps), zz_summary: summary, summarySubjects } },
  };
}

/** Gives a configuration an earlier time than later plans have, even within the same second. */
function backdate(configuration: object): object {
  return JSON.parse(JSON.stringify(configuration).replaceAll('plantimestamp()', '0')) as object;
}

function deploy(configuration: object): TerraformFolder {
  const folder = new TerraformFolder();
  onTestFinished(() => {
    folder.remove();
  });
  folder.write(backdate(configuration));
  folder.apply();
  return folder;
}

/** Returns the lines of the plan's last resource, which must be the summary, without digests and brackets. */
function readSummary(folder: TerraformFolder): readonly string[] {
  const last =
    folder
      .printPlan()
      .split(/^ {2}# terraform_data\./m)
      .at(-1) ?? '';
  expect(last).toMatch(/^zz_summary /);
  return last
    .slice(last.indexOf('triggers_replace'), last.indexOf('\nPlan:'))
    .split('\n')
    .slice(1)
    .map((line) => line.trim().replace(/ += (?:\{|"[\da-f]{6}".*|\(sensitive value\).*)$/, ''))
    .map((line) => line.replaceAll('"', '').replace(/ +/g, ' '))
    .filter((line) => !line.startsWith('#') && /\w/.test(line.replace('-> null', '')));
}

function summariseChange(before: TerraformStack, after: TerraformStack): readonly string[] {
  const folder = deploy(extractSummary(before));
  folder.write(extractSummary(after));
  return readSummary(folder);
}

/** Lists the sentences about effects other than none. */
function listRestarts(lines: readonly string[]): readonly string[] {
  const sentences = lines.map((line) => line.slice('~ '.length).replace(/: secret$/, ''));
  return [...new Set(sentences.filter((line) => /^(?:possibly|restarts|stops)/.test(line)))];
}

describe('the summary of a plan', () => {
  const changes = CHANGES.filter(([, change]) => /queue|setting|cookie|new password/.test(change));

  it.each(changes)('of %s with %s agrees with the diff', (product, _, program, effect) => {
    const lines = summariseChange(declareStack(docker, product), declareStack(docker, product, program));
    expect(lines).toContainEqual(expect.stringMatching(/^name = 3 hosts, [A-Z]\w+ \d+\.\d+$/));
    expect(lines.join()).toContain(SENTENCES[effect]);
    expect(listRestarts(lines)).toEqual(effect === EFFECTS.noRestart ? [] : [SENTENCES[effect]]);
    expect(lines.join()).not.toContain(INSTANCES);
  });

  it.each(Object.entries(PLATFORMS))('on %s has only the changed cluster and its effect', (_, platform) => {
    const more: Program['more'] = (cluster, on) =>
      new brokers.ValkeyReplication(TerraformStack.of(cluster), 'other', { platform: on });
    const [before, after] = [{}, { extraLines: ['channel_max = 9'] }].map((props) =>
      declareStack(platform, 'rabbitmq', {
        props: { version: brokers.RabbitMqVersion.V4_3, ...props },
        more,
      }),
    ) as [TerraformStack, TerraformStack];
    expect(summariseChange(before, after)).toEqual([
      '~ changes',
      '~ it',
      'name = 3 hosts, RabbitMQ 4.3',
      `~ ${RESTART}`,
    ]);
  });

  it('says only what will run in a first plan', () => {
    const folder = new TerraformFolder();
    onTestFinished(() => {
      folder.remove();
    });
    folder.write(
      extractSummary(declareStack(docker, 'valkey', { props: { version: brokers.ValkeyVersion.V8_1 } })),
    );
    expect(readSummary(folder)).toEqual([
      '+ changes = (known after apply)',
      '+ will run',
      '+ it = 3 hosts, Valkey 8.1',
    ]);
  });

  it('leaves the plan after a deploy empty', () => {
    const configuration = extractSummary(declareStack(docker, 'kafka'));
    const folder = deploy(configuration);
    folder.write(configuration);
    expect(folder.plan()).toBe('empty');
  });

  it('lists no effects for a cluster that is added', () => {
    const more: Program['more'] = (cluster, platform) =>
      new brokers.ZooKeeperEnsemble(TerraformStack.of(cluster), 'locks', { platform });
    expect(summariseChange(declareStack(docker, 'valkey'), declareStack(docker, 'valkey', { more }))).toEqual(
      ['~ changes', '+ locks = (known after apply)', '~ will run', '+ locks = 3 hosts, ZooKeeper 3.10'],
    );
  });

  it.each([
    ['rabbitmq', docker, { hosts: 1, memoryMiB: 1024 }, { hosts: 3, memoryMiB: 1024 }, 'rabbitmq on it-3'],
    ['rabbitmq', ecs(), { hosts: 3 }, { hosts: 5 }, 'machine of it-5'],
    ['kafka', docker, { hosts: 3 }, { hosts: 4 }, 'broker on it-4'],
    ['rocketmq', docker, { groups: 1 }, { groups: 2 }, 'broker-b on it-2'],
  ] as const)('announces no restart when %s grows or shrinks, case %#', (product, on, few, many, name) => {
    const declare = (props: object): TerraformStack => declareStack(on, product, { props });
    const grown = summariseChange(declare(few), declare(many));
    const shrunk = summariseChange(declare(many), declare(few));
    expect(grown).toContain(`+ ${name}`);
    expect(shrunk).toContain(`- ${name}`);
    expect([...listRestarts(grown), ...listRestarts(shrunk)]).toEqual([]);
    expect(grown.filter((line) => /^~ \S+ (?:on|of) /.test(line))).toEqual([]);
  });

  it('names a host whose own file changes', () => {
    const configuration = JSON.stringify(extractSummary(declareStack(docker, 'kafka')));
    const folder = deploy(JSON.parse(configuration) as object);
    folder.write(JSON.parse(configuration.replace('node.id=3', 'node.id=7')) as object);
    expect(readSummary(folder).slice(-2)).toEqual([`~ ${INSTANCES}`, '~ broker on it-3']);
  });

  it('says that system updates restart shared machines', () => {
    const declare = (props: object): TerraformStack =>
      declareStack(
        (stack) => new brokers.SshPlatform(stack, 'servers', { machines: ['ops@10.0.0.11'], ...props }),
        'rabbitmq',
        { props: { hosts: 1 } },
      );
    expect(summariseChange(declare({}), declare({ systemUpdates: '2027-01' }))).toEqual([
      '~ changes',
      '~ machines of local',
      'name = 1 machine',
      '+ restarts one machine at a time',
    ]);
  });

  it('shows no digest of a secret', () => {
    const folder = deploy(extractSummary(declareStack(docker, 'valkey')));
    folder.write(extractSummary(declareStack(docker, 'valkey', { innerPassword: 'other' })));
    expect(folder.printPlan()).toMatch(/~ "stops all hosts at once: secret" += \(sensitive value\)/);
  });
});
