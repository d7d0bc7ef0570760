/** Turns the remedies of causes into commands for one cluster. */
import { RemedyStep } from '../../../core/model/product/remedy';
import { PlacedCause } from '../../rules/control';
import { DeclaredGroup } from '../request';

/** Lists the product's own advice for `causes`. */
export function adviseOnCauses(
  { name: cluster, stack, operator }: DeclaredGroup,
  causes: readonly PlacedCause[],
): readonly string[] {
  const steps = Object.entries(operator?.remedies ?? {}).flatMap(([name, remedy]) => {
    const own = causes.filter((cause) => cause.name === name);
    return remedy.flatMap((step) => fillInStep(step, own, stack, cluster));
  });
  return steps.map(({ text, command }) => `${text}: ${command}`);
}

/** Returns `step` once for each different command that the hosts of `causes` need. */
export function fillInStep(
  { text, next }: RemedyStep,
  causes: readonly PlacedCause[],
  stack: string,
  cluster: string,
): readonly Omit<NextStep, 'cause'>[] {
  const fill = (template: string, values: Readonly<Record<string, string>>): string =>
    template.replace(/\{(\w+)\}/g, (whole, name: string) => values[name] ?? whole);
  const formatCommand = ({ host, values = [] }: PlacedCause): string => {
    const [verb, ...args] = fill(next, { cluster, host, values: values.join(' ') }).split(' ');
    return ['npx', verb === 'deploy' ? 'cdktf' : 'cdktf-brokers', verb, stack, ...args].join(' ');
  };
  return [...new Set(causes.map(formatCommand))].map((command) => {
    const hosts = new Set(causes.filter((cause) => formatCommand(cause) === command).map(({ host }) => host));
    return { text: fill(text, { cluster, hosts: [...hosts].join(', ') }), command };
  });
}

/** A command that helps with a cause. */
export interface NextStep {
  /** The name of the cause. */
  readonly cause: string;
  /** Says when to run the command, or what it does. */
  readonly text: string;
  readonly command: string;
}
