import { AlertRule, Texts } from '../../core/model/metrics';
import { defined } from '../../core/model/options';
import { seriesOf } from '../../core/model/promql';
import { shellWord } from '../../core/node/container-options';
import { ClusterView } from './cluster-view';

/** Where the installed package has the page on alerts. */
export const INSTALLED_MANUAL = 'node_modules/cdktf-brokers/docs/alerts.md';

/** Settings for the texts of alerts. */
export interface AlertWording {
  /** Name of the stack, for the command to type next. */
  readonly stack: string;
  readonly language: keyof Texts;
  /** Address of the page `alerts.md`. */
  readonly manualUrl: string;
}

/** An alerting rule, as Prometheus and vmalert both read it. */
export interface RenderedRule {
  readonly alert: string;
  readonly expr: string;
  readonly for?: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
}

/** An entry of `groups` in a file of rules. */
export interface RuleGroup {
  readonly name: string;
  readonly interval: string;
  readonly rules: readonly RenderedRule[];
}

/** Fires always, so that its absence tells of a dead monitoring host. */
export const HEARTBEAT: RuleGroup = {
  name: 'heartbeat.always',
  interval: '10s',
  rules: [{ alert: 'Heartbeat', expr: 'vector(1)', labels: { severity: 'none' } }],
};

/** Renders the rules of a cluster. `RollOut` comes first, since it inhibits the others. */
export function ruleGroup(view: ClusterView, wording: AlertWording): RuleGroup {
  const { cluster, product, alerts } = view;
  const rollOut = {
    alert: 'RollOut',
    expr: `max(max_over_time(${seriesOf(cluster)('brokers_at_work')}[1m])) == 1`,
    labels: { cluster, product, severity: 'none' },
  };
  return {
    name: cluster,
    interval: '5s',
    rules: [rollOut, ...alerts.map((rule) => render(view, rule, wording))],
  };
}

function render({ cluster, product }: ClusterView, rule: AlertRule, wording: AlertWording): RenderedRule {
  const { name, expression, forSeconds, severity, role, summary, next } = rule;
  const template = (text: string): string =>
    text
      .replaceAll('{cluster}', cluster)
      .replace(/\{(\w+)\}/g, (_, label: string) => (label === 'value' ? VALUE : `{{ $labels.${label} }}`));
  const [command = '', ...words] = next.split(' ');
  const stack = words[0]?.startsWith('--help') === true ? [] : [literal(shellWord(wording.stack))];
  return {
    alert: name,
    expr: expression,
    ...(forSeconds === 0 ? {} : { for: `${forSeconds}s` }),
    labels: { cluster, product, severity, ...defined({ role }) },
    annotations: {
      summary: template(summary[wording.language]),
      next: ['npx cdktf-brokers', command, ...stack, ...words.map(template)].join(' '),
      manual: `${literal(wording.manualUrl)}#${name.toLowerCase()}`,
    },
  };
}

const VALUE = '{{ $value | printf "%.0f" }}';

/** Keeps a template and vmalert's `%{VARIABLE}` from reading anything into `text`. */
function literal(text: string): string {
  return text.replace(/%?\{/g, (found) => `{{ ${JSON.stringify(found).replace('%', '\\x25')} }}`);
}
