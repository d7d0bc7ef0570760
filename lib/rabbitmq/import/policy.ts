import { omitUndefined } from '../../core/model/options/options';
import { problemsIn } from '../../core/model/options/problems';
import { JsonValue } from '../config/definitions';
import { caseSensitive } from '../declarations/pattern';
import { policyDefinition, PolicyOptions } from '../declarations/policy';
import { POLICY_KEYS } from '../declarations/policy-keys';
import { filterTable, Table, tableOf, readStringField, asDefinitionValues } from './fields';
import { Item } from './item';
import { LEGACY_LOCATORS } from './queue';
import { whyUnavailable } from './unavailable-keys';

export function importPolicy(item: Item): void {
  const { entry, label, name, vhost, builder, report, lifetimes, enable } = item;
  const definition = availableKeys(item, withoutNodeNames(item, tableOf(label, entry, 'definition')));
  if (definition === undefined) {
    lifetimes.addEmptied(0, vhost, name);
    return;
  }
  const pattern = readStringField(label, entry, 'pattern');
  // The stack may add the upstream after the import.
  if (Object.keys(definition).some((key) => key.startsWith('federation-upstream')))
    enable('rabbitmq_federation');
  const isChecked = (key: string, value: JsonValue): boolean =>
    POLICY_KEYS.has(key) && !(key === 'queue-leader-locator' && LEGACY_LOCATORS.includes(value));
  const options = omitUndefined({
    vhost,
    pattern: caseSensitive(pattern),
    applyTo: entry['apply-to'],
    priority: entry['priority'],
    definition: filterTable(definition, isChecked),
  }) as PolicyOptions;
  const others = filterTable(definition, (key, value) => !isChecked(key, value));
  const reportAsWarnings = (check: () => void): void => {
    report.warnings.push(...problemsIn(check));
  };
  const checked = policyDefinition(
    label,
    builder.host(),
    name,
    options,
    asDefinitionValues(others),
    reportAsWarnings,
  );
  const policy = { ...checked, pattern };
  builder.keepPolicy(policy);
  builder.imported.add(policy);
  lifetimes.addPolicy(0, policy);
}

/** Mirrors on as many nodes as `ha-mode: nodes` names, since the nodes here have other names. */
function withoutNodeNames({ label, builder, report }: Item, definition: Table): Table {
  const { version, nodes } = builder.host();
  const names = definition['ha-params'];
  if (definition['ha-mode'] !== 'nodes' || !Array.isArray(names) || !version.mirroredClassicQueues)
    return definition;
  const copies = Math.min(names.length, nodes);
  report.lose(`the list of nodes of ${label}`, `the nodes have other names: it mirrors on any ${copies}`);
  return { ...definition, 'ha-mode': 'exactly', 'ha-params': copies };
}

/**
 * Leaves out the keys that the version does not support. Returns undefined when that leaves nothing of a
 * policy.
 */
export function availableKeys({ label, builder, report }: Item, definition: Table): Table | undefined {
  const { version } = builder.host();
  const kept = filterTable(definition, (key, value) => {
    const reason = whyUnavailable(version, key, value);
    if (reason !== undefined) report.lose(`${key} of ${label}`, `it ${reason}`);
    return reason === undefined;
  });
  if (Object.keys(kept).length > 0 || Object.keys(definition).length === 0) return kept;
  report.lose(label, 'none of its keys is left');
  return undefined;
}
