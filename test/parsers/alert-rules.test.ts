import { TerraformStack, Testing } from 'cdktf';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DockerPlatform, Peer } from '../../lib';
import { seriesOf } from '../../lib/core/model/product/promql';
import { CLUSTER_OBSERVED_METRIC } from '../../lib/core/watching/recorded-series';
import { ClusterView, clusterViews } from '../../lib/monitoring/config/cluster-view';
import { commonAlerts } from '../../lib/monitoring/config/common-alerts';
import { INSTALLED_MANUAL, RuleGroup, ruleGroup } from '../../lib/monitoring/config/rule-groups';
import { RuleCases } from '../monitoring/rule-cases/rule-cases';
import { promtool } from './promtool';
import { flappingTest, plainTests, vanishingTest } from './rule-timelines';

const CASES_FOLDER = join(__dirname, '../monitoring/rule-cases');
const NAMES = readdirSync(CASES_FOLDER)
  .map((file) => file.replace(/\.ts$/, ''))
  .filter((name) => name !== 'rule-cases');

function viewOf({ declare }: RuleCases): ClusterView {
  const stack = new TerraformStack(Testing.app(), 'local');
  const platform = new DockerPlatform(stack, 'docker', { subnet: '172.30.0.0/24' });
  const groups = declare(stack, platform).exposeMetrics(Peer.ipv4('172.30.0.9'));
  return clusterViews(groups.map(({ metrics }) => metrics()))[0] as ClusterView;
}

/** Keeps only the rules that one alert needs, which makes the tests faster. */
function groupFor(group: RuleGroup, name: string): RuleGroup {
  const rules = group.rules.filter((rule) =>
    'alert' in rule
      ? rule.alert === name
      : rule.record === CLUSTER_OBSERVED_METRIC || rule.labels['alert'] === name,
  );
  return { ...group, rules };
}

describe.each(NAMES)('the rules of %s', (name) => {
  let given: RuleCases;
  let view: ClusterView;
  beforeAll(async () => {
    ({ CASES: given } = (await import(join(CASES_FOLDER, `${name}.ts`))) as { CASES: RuleCases });
    view = viewOf(given);
  });

  it('each have a case', () => {
    const common = commonAlerts(seriesOf(view.cluster));
    const own = view.alerts.filter(
      (rule) => !common.some(({ expression }) => expression === rule.expression),
    );
    const wanted = (name === 'common' ? common : own).map((rule) => rule.name);
    expect(Object.keys(given.cases)).toEqual(expect.arrayContaining(wanted));
  });

  it('show the same labels in both languages', () => {
    const labels = (text: string): unknown => new Set(text.match(/\{\w+\}/g));
    for (const { summary } of view.alerts) expect(labels(summary.zh), summary.en).toEqual(labels(summary.en));
  });

  it('fire for a fault, also one that flaps, and end only with a good value', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'brokers-rules-'));
    onTestFinished(() => {
      rmSync(folder, { recursive: true });
    });
    const group = ruleGroup(view, { stack: 'local', language: 'en', manualUrl: INSTALLED_MANUAL.en });
    const save = (file: string, content: object): string => {
      writeFileSync(join(folder, file), JSON.stringify(content));
      return file;
    };
    const testFiles = Object.entries(given.cases).flatMap(([alert, cases]) => {
      const own = groupFor(group, alert);
      const rule = own.rules.find((each) => 'alert' in each);
      const [first] = [cases].flat();
      if (rule === undefined || first === undefined) throw new Error(`${alert} has no rule, or no case`);
      const rule_files = [save(`${alert}.json`, { groups: [own] })];
      // Longer intervals make the tests faster. Only the flapping test depends on the real interval.
      return [
        { evaluation_interval: '10s', tests: [cases].flat().flatMap((each) => plainTests(rule, each)) },
        { evaluation_interval: '30s', tests: [vanishingTest(rule, first)] },
        { evaluation_interval: group.interval, tests: [flappingTest(rule, first)] },
      ].map((file, index) => save(`${alert}.${index}.json`, { rule_files, ...file }));
    });
    // The expressions of panels and figures are parsed too, as recording rules.
    const panels = view.rows.flatMap((row) => row.panels).flatMap(({ queries }) => queries);
    const queries = [
      ...panels.map(({ expression }) => expression),
      ...(Object.values(view.figures ?? {}) as string[]),
    ];
    const records = queries.map((expr, index) => ({ record: `panel_${index}`, expr }));
    for (const words of [
      ['check', 'rules', save('all.json', { groups: [group, { name: 'panels', rules: records }] })],
      ['test', 'rules', ...testFiles],
    ]) {
      const { code, output } = await promtool(folder, ...words);
      expect(code, output).toBe(0);
    }
  });
});
