import { STARTERS } from '../../../lib/command/init/product-starters';
import { memoryNote, programOf } from '../../../lib/command/init/starters';
import { ROCKETMQ_STARTER } from '../../../lib/rocketmq/starter';
import { buildSpecFor } from '../../../lib/images/recipes';
import { agentRequests } from '../../docker/agent-view';
import { problemsOf } from '../../docs/compiler';
import { synthesise } from '../../docs/program';

const MACHINES = ['ops@10.0.0.11', { login: 'mq-2', address: '10.0.0.12' }, 'ops@10.0.0.13:2222'];
const PROGRAMS = Object.entries(STARTERS).flatMap(([kind, starter]) =>
  (['docker', 'alicloud', 'ssh'] as const).map((platform) => ({
    kind,
    platform,
    text: programOf(kind, starter, { platform, machines: MACHINES, isInChina: kind === 'kafka' }),
  })),
);

describe('the programs of init', () => {
  it('compile', () => {
    // Programs with the same imports are compiled together.
    const readImports = (text: string): string => text.match(/^import .*\n/gm)?.join('') ?? '';
    for (const imports of new Set(PROGRAMS.map(({ text }) => readImports(text)))) {
      const bodies = PROGRAMS.filter(({ text }) => readImports(text) === imports).map(
        ({ text }) => `{\n${text.replace(imports, '')}}\n`,
      );
      expect(problemsOf([imports, ...bodies].join(''))).toEqual([]);
    }
  });

  it.each(PROGRAMS)(
    'synthesise three hosts of $kind on $platform, and a summary',
    ({ kind, platform, text }) => {
      const { resource, output = {} } = synthesise(text);
      expect(JSON.stringify(resource)).toContain(`${kind}-3`);
      const { vpc_id: vpcId, ...summary } = output;
      expect(vpcId !== undefined).toBe(platform === 'alicloud');
      const [addresses, next, notices] = Object.values(summary)
        .map(({ value }) => value)
        // Terraform prints no output that is null.
        .filter((value) => value !== '${null}');
      const network = platform === 'docker' ? '127.0.0.1' : '10.0.\\d+.\\d+';
      const connect = `npx cdktf-brokers connect ${kind}`;
      const hasPage = kind === 'rabbitmq' && platform === 'docker';
      expect(addresses).toMatch(
        hasPage
          ? /^\n {2}rabbitmq: 127.0.0.1:5672\n {2}rabbitmq web page: http:\/\/127.0.0.1:15672\/$/
          : new RegExp(`^${kind}: (${network}:\\d+[,;]?)+${platform === 'docker' ? '' : ' \\(TLS\\)'}$`),
      );
      const asUser = `${connect} --user app${platform === 'docker' ? '' : ' --tls'}`;
      expect(next).toBe(hasPage ? `\n  ${asUser}\n  ${connect} --page` : asUser);
      expect(JSON.stringify(resource).includes('"127.0.0.1:15672"')).toBe(hasPage);
      const told = {
        ssh: /to 10.0.0.11 from 10.0.0.0\/24: \d/,
        alicloud: /^none$/,
        docker: /^none$/,
      };
      expect(notices).toMatch(told[platform]);
      // A new account has no quota for a HaVip.
      expect(resource).not.toHaveProperty('alicloud_vpc_ha_vip');
    },
  );

  it.each(['docker', 'alicloud', 'ssh'])("allow Debian's builds only on docker: %s", (platform) => {
    const { text = '' } =
      PROGRAMS.find((each) => each.kind === 'rabbitmq' && each.platform === platform) ?? {};
    const { name } = buildSpecFor(
      'test',
      { kind: 'rabbitmq', version: '4.3', versionIsChecked: true },
      platform === 'docker' ? {} : { imageSource: 'official' },
    );
    expect(JSON.stringify(synthesise(text))).toContain(name.replace(/.*:/, ''));
  });

  it.each(PROGRAMS.filter(({ platform }) => platform !== 'alicloud'))(
    'give the hosts of $kind on $platform the memory that init announces',
    ({ kind, platform, text }) => {
      const { resource } = synthesise(text);
      const starter = (platform === 'docker' ? STARTERS[kind]?.onDocker : undefined) ?? STARTERS[kind];
      const hosts = agentRequests(resource).find(({ name }) => name === kind)?.hosts ?? [];
      const sizes = hosts.map(({ services }) =>
        services.reduce((sum, each) => sum + (each.settings.memoryMiB ?? each.reservedMemoryMiB ?? 0), 0),
      );
      expect(sizes).toEqual(starter?.hostMemoryMiB ?? [0, 0, 0]);
    },
  );
});

it.each([
  ['docker', "6.8 GiB of the Docker engine's memory"],
  ['ssh', '2.3 GiB of memory on one machine'],
] as const)('init says what hosts of different sizes take on %s', (platform, amount) => {
  expect(memoryNote(ROCKETMQ_STARTER, platform)[0]).toContain(amount);
});

it.each(Object.entries(STARTERS))(
  '%s fits an engine with 2 GiB, or init says what it needs',
  (kind, starter) => {
    const advice =
      'An engine with 2 GiB is too small. Give it 8 GiB (Docker Desktop: Settings > Resources; Colima: colima stop && colima start --memory 8).';
    expect(memoryNote(starter, 'docker').slice(1)).toEqual(kind === 'rocketmq' ? [advice] : []);
  },
);

it.each(PROGRAMS.filter(({ kind }) => kind === 'valkey'))(
  'init gives Valkey on $platform a failover timeout of 5 s',
  ({ text }) => {
    expect(JSON.stringify(synthesise(text))).toMatch(/down-after-milliseconds\S+ 5000/);
  },
);
