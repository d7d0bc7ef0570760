/** Describes the kept values of a policy, as rabbitmq_kept.erl does. */
import { shellQuote } from '../../core/node/container-options';
import { KeptValue } from '../../rollout/agent/health/drift-lines';
import { Item, showValue } from './entries';
import {
  copyFields,
  Fields,
  hasDefinition,
  isOperatorPolicy,
  listChanges,
  SELECTORS,
  toPolicy,
} from './policy-fields';

/** One entry covers all kept values of a policy, since the command replaces the whole policy. */
export function describeKeptPolicy(id: string, fields: Fields, code: Fields): KeptValue {
  return {
    ...describeValues(id, fields, code),
    code: formatCode(id, fields, code),
    revertCommand: formatCommand(id, code),
    risk: 'delete data',
  };
}

function describeValues(
  id: string,
  fields: Fields,
  code: Fields,
): Pick<KeptValue, 'subject' | 'running' | 'declared'> {
  const { vhost, name, definition } = toPolicy(id, code);
  const subject = `${isOperatorPolicy(id) ? 'operator_' : ''}policy ${name} in vhost ${vhost}`;
  if (!hasDefinition(fields)) return { subject, running: 'deleted', declared: showValue(definition) };
  const [key = '', ...others] = listChanges(fields, code);
  if (others.length === 0)
    return {
      subject: `${key} of ${subject}`,
      running: showValue(fields[key]),
      declared: showValue(code[key]),
    };
  const unchanged = SELECTORS.filter((each) => fields[each] === code[each]);
  const show = (each: Fields): string => showValue(copyFields(unchanged, {}, each));
  return { subject, running: show(fields), declared: show(code) };
}

function formatCode(id: string, fields: Fields, code: Fields): string {
  const declared = toPolicy(id, code);
  const place = `${isOperatorPolicy(id) ? 'operator ' : ''}policy ${declared.name}`;
  if (!hasDefinition(fields)) return `nothing (remove ${place})`;
  const kept: Item = { ...toPolicy(id, fields) };
  const options = listChanges(kept, { ...declared }).map(
    (key) => `${key.replace('apply-to', 'applyTo')}: ${showValue(kept[key])}`,
  );
  return `${options.join(', ')} (in ${place})`;
}

function formatCommand(id: string, code: Fields): string {
  const { vhost, name, pattern, priority, definition, 'apply-to': applyTo } = toPolicy(id, code);
  const values = [name, pattern, showValue(definition)];
  return [
    'rabbitmqctl',
    isOperatorPolicy(id) ? 'set_operator_policy' : 'set_policy',
    `--vhost=${vhost}`,
    `--apply-to=${applyTo}`,
    `--priority=${priority}`,
    ...(values.some((value) => value.startsWith('-')) ? ['--'] : []),
    ...values,
  ]
    .map(shellQuote)
    .join(' ');
}
