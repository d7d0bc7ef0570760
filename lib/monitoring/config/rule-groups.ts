import { commandPrefix } from '../../core/model/command-prefix';
import { omitUndefined } from '../../core/model/options/options';
import { AlertRule, Series, LocalizedText } from '../../core/model/product/metrics';
import { addLabelMatcher, seriesOf } from '../../core/model/product/promql';
import { shellQuote } from '../../core/node/container-options';
import { plannedStops } from '../../core/watching/planned-stops';
import { CONDITION, HOST_STATE, CLUSTER_OBSERVED_METRIC, STATE } from '../../core/watching/recorded-series';
import { ALERTS_PAGE, findAdvice } from './advice';
import { alertExpression, INTERVAL_SECONDS, observedExpression, recordedExpression } from './alert-condition';
import { ClusterView } from './cluster-view';
import { downServices, hostsUp } from './common-alerts';

/** Where the installed package has the page on alerts, in each language. */
export const INSTALLED_MANUAL: LocalizedText = {
  en: `node_modules/cdktf-brokers/${ALERTS_PAGE.en}`,
  zh: `node_modules/cdktf-brokers/${ALERTS_PAGE.zh}`,
};

/** Settings for the texts of alerts. */
export interface AlertWording {
  /** Name of the stack, for the command to type next. */
  readonly stack: string;
  readonly language: keyof LocalizedText;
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

/** A recording rule, as Prometheus and vmalert both read it. */
export interface RecordingRule {
  readonly record: string;
  readonly expr: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** An entry of `groups` in a file of rules. */
export interface RuleGroup {
  readonly name: string;
  readonly interval: string;
  readonly rules: readonly (RenderedRule | RecordingRule)[];
}

/** Always fires, so that its absence reveals a dead monitoring host. */
export const HEARTBEAT: RuleGroup = {
  name: 'heartbeat.always',
  interval: '10s',
  rules: [{ alert: 'Heartbeat', expr: 'vector(1)', labels: { severity: 'none' } }],
};

const OUT_OF_SERVICE: LocalizedText = { en: '{cluster} is out of service: ', zh: '{cluster} 服务不可用：' };

/** Renders the rules of a cluster. `RollOut` only shows which hosts are stopped on purpose. */
export function ruleGroup(view: ClusterView, wording: AlertWording): RuleGroup {
  const { cluster, product, alerts } = view;
  const series = seriesOf(cluster);
  const rules = [
    { alert: 'RollOut', expr: plannedStops(series), labels: { cluster, product, severity: 'none' } },
    { record: CLUSTER_OBSERVED_METRIC, expr: observedExpression(series), labels: { cluster } },
    ...alerts.flatMap((rule) => [
      {
        record: CONDITION,
        expr: recordedExpression(series, rule),
        labels: { cluster, alert: rule.name, ...omitUndefined({ role: rule.role }) },
      },
      render(view, rule, wording),
    ]),
    { record: STATE, expr: stateExpression(series), labels: { cluster, product } },
    { record: HOST_STATE, expr: hostStateExpression(series), labels: { cluster, product } },
  ];
  return { name: cluster, interval: `${INTERVAL_SECONDS}s`, rules };
}

function stateExpression(series: Series): string {
  const matchAnyFiringAlert = (roles: string): string =>
    `group(${addLabelMatcher(series('ALERTS', { alertstate: 'firing' }), 'role', roles)})`;
  return `2 * ${matchAnyFiringAlert('outage')} or ${matchAnyFiringAlert('.+')} or vector(0)`;
}

function hostStateExpression(series: Series): string {
  const hosts = hostsUp(series);
  return `(${hosts} == 0) - 1 or 0 * max by (host) (${downServices(series)}) or ${hosts}`;
}

function render(view: ClusterView, rule: AlertRule, wording: AlertWording): RenderedRule {
  const { cluster, product, stack = wording.stack } = view;
  const { name, forSeconds, severity, role, summary, next, isCustom = false } = rule;
  const { language, manualUrl } = wording;
  const [command = '', ...rest] = next.split(' ');
  const named = rest[0]?.startsWith('--help') === true ? [] : [literal(shellQuote(stack))];
  const args = rest.map((word) => {
    const [, label] = /^'\{(\w+)\}'$/.exec(word) ?? [];
    return label === undefined ? template(word, cluster) : quotedLabel(label);
  });
  const advice = isCustom ? undefined : findAdvice(name, language);
  return {
    alert: name,
    expr: alertExpression(seriesOf(cluster), rule),
    ...(forSeconds === 0 ? {} : { for: `${forSeconds}s` }),
    labels: { cluster, product, severity, ...omitUndefined({ role }) },
    annotations: {
      summary: template((role === 'outage' ? OUT_OF_SERVICE[language] : '') + summary[language], cluster),
      next: [`${commandPrefix()} cdktf-brokers`, command, ...named, ...args].join(' '),
      ...(advice === undefined ? {} : { advice: literal(advice) }),
      ...(isCustom ? {} : { manual: `${literal(manualUrl)}#${name.toLowerCase()}` }),
    },
  };
}

/** Turns `{LABEL}` and `{value}` into templates. All other text stays as it is. */
function template(text: string, cluster: string): string {
  const renderPlaceholder = (name: string): string =>
    name === 'cluster'
      ? cluster
      : name === 'value'
        ? '{{ $value | printf "%.0f" }}'
        : `{{ $labels.${name} }}`;
  return text
    .split(/\{([A-Za-z_]\w*)\}/)
    .map((part, index) =>
      index % 2 === 0 ? literal(part).replace(/%$/, '{{ "\\x25" }}') : renderPlaceholder(part),
    )
    .join('');
}

/** Quotes a label's value for a shell. */
function quotedLabel(label: string): string {
  return String.raw`'{{ $labels.${label} | reReplaceAll "'" "'\\''" }}'`;
}

/** Keeps a template and vmalert's `%{VARIABLE}` from reading anything into `text`. */
function literal(text: string): string {
  return text.replace(/%?\{/g, (found) => `{{ ${JSON.stringify(found).replace('%', '\\x25')} }}`);
}
