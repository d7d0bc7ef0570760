import { TerraformStack, Testing } from 'cdktf';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DockerPlatform, Peer } from '../../lib';
import { seriesOf } from '../../lib/core/model/promql';
import { ClusterView, clusterViews } from '../../lib/monitoring/config/cluster-view';
import { commonAlerts } from '../../lib/monitoring/config/common-alerts';
import { INSTALLED_MANUAL, RenderedRule, ruleGroup } from '../../lib/monitoring/config/rule-groups';
import { RuleCase, RuleCases } from '../monitoring/rule-cases/rule-cases';
import { promtool } from './promtool';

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

/** Expects `count` alerts, each with all labels that its texts show. */
function testOf(cluster: string, rule: RenderedRule, samples: RuleCase['faulty'], count: number): object {
  const shown = count === 0 ? [] : (JSON.stringify(rule.annotations).match(/(?<=\$labels\.)\w+/g) ?? []);
  const matchers = [
    `alertname="${rule.alert}"`,
    'alertstate="firing"',
    ...shown.map((label) => `${label}!=""`),
  ];
  return {
    name: `${rule.alert} ${count === 0 ? 'is silent' : 'fires'} with ${JSON.stringify(samples)}`,
    interval: '10s',
    input_series: Object.entries(samples)
      .filter(([, values]) => values !== undefined)
      .map(([series, values]) => ({
        series: series.replace(/\{|$/, (brace) => `{cluster="${cluster}"${brace === '' ? '}' : ','}`),
        values: typeof values === 'number' ? `${values}x120` : values,
      })),
    promql_expr_test: [
      {
        expr: `count(ALERTS{${matchers.join(',')}}) or vector(0)`,
        eval_time: '20m',
        exp_samples: [{ labels: '{}', value: count }],
      },
    ],
  };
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

  it('fire for a fault, and only then', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'brokers-rules-'));
    onTestFinished(() => {
      rmSync(folder, { recursive: true });
    });
    const group = ruleGroup(view, { stack: 'local', language: 'en', manualUrl: INSTALLED_MANUAL });
    const tests = Object.entries(given.cases).flatMap(([alert, cases]) => {
      const rule = group.rules.find((each) => each.alert === alert);
      if (rule === undefined) throw new Error(`there is no rule ${alert}`);
      return [cases]
        .flat()
        .flatMap(({ healthy, faulty }) => [
          testOf(view.cluster, rule, healthy, 0),
          testOf(view.cluster, rule, { ...healthy, ...faulty }, 1),
        ]);
    });
    // The expressions of panels are parsed along.
    const panels = view.rows.flatMap((row) => row.panels).flatMap(({ queries }) => queries);
    const records = panels.map(({ expression }, index) => ({ record: `panel_${index}`, expr: expression }));
    writeFileSync(
      join(folder, 'panels.json'),
      JSON.stringify({ groups: [{ name: 'panels', rules: records }] }),
    );
    writeFileSync(join(folder, 'rules.json'), JSON.stringify({ groups: [group] }));
    writeFileSync(
      join(folder, 'tests.json'),
      JSON.stringify({ rule_files: ['rules.json'], evaluation_interval: '10s', tests }),
    );
    for (const words of [
      ['check', 'rules', 'rules.json', 'panels.json'],
      ['test', 'rules', 'tests.json'],
    ]) {
      const { code, output } = await promtool(folder, ...words);
      expect(code, output).toBe(0);
    }
  });
});
