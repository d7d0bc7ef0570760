/** Turns the triggers of a roll-out into the lines of a plan's summary, so that both say the same. */
import { IConstruct } from 'constructs';
import { GroupSpec } from '../../core/model/hosts/host';
import { isSidecar } from '../../core/model/hosts/sidecar';
import { addPlanSubject, renderObject, StepTriggers } from '../../core/terraform/blocks/plan-summary';
import { TerraformData } from '../../core/terraform/blocks/terraform-data';
import { Effect, EFFECTS } from './effects';
import { PLACEMENT } from './shown-group';
import { Instance, listInstances, listMembers, listValues, selectTrigger } from './trigger-values';

/** All sentences sort after the key `name`, which Terraform then prints as their heading. */
const SENTENCES: Readonly<Record<Effect, string>> = {
  [EFFECTS.newMachines]: 'only affects new machines',
  [EFFECTS.noRestart]: 'reconfigures without a restart',
  [EFFECTS.serverDecides]: 'possibly restarts one host at a time',
  [EFFECTS.restartIfChanged]: 'possibly restarts one host at a time',
  [EFFECTS.restart]: 'restarts one host at a time',
  [EFFECTS.fullStop]: 'stops all hosts at once',
};
const REPAIRS = 'starts or repairs what differs';
const STARTS_EMPTY = 'starts empty if its data is lost';
const INSTANCES = 'starts (+), stops (-), may restart (~)';
const MACHINES = 'restarts one machine at a time';

/** The effects that only stop the service whose value has changed. */
const OWN_RESTARTS: readonly Effect[] = [EFFECTS.serverDecides, EFFECTS.restartIfChanged, EFFECTS.restart];

/** Lists a group in the summary of a plan. */
export function summariseRollOut(rollOut: TerraformData, spec: () => GroupSpec): void {
  addPlanSubject(rollOut, {
    name: spec().name,
    listSteps: () => [rollOut],
    describe: () => describeGroup(spec()),
    listEffects: ([triggers]) => (triggers === undefined ? {} : listEffects(spec(), triggers)),
  });
}

/** Lists the declarations on a cluster of another stack, which never restart it. */
export function summariseDeclarations(step: TerraformData, cluster: string): void {
  addPlanSubject(step, {
    name: `declarations on ${cluster}`,
    listSteps: () => [step],
    describe: () => 'no host of its own',
    listEffects: (triggers) => ({
      [SENTENCES[EFFECTS.noRestart]]: digest(triggers.map(({ expression }) => expression)),
    }),
  });
}

/** Lists the machines that groups share. @param steps may restart them, and may grow until synth */
export function summariseMachines(
  pool: IConstruct,
  name: string,
  count: number,
  steps: readonly TerraformData[],
): void {
  addPlanSubject(pool, {
    name: `machines of ${name}`,
    listSteps: () => steps,
    describe: () => (count === 1 ? '1 machine' : `${count} machines`),
    listEffects: (all) => {
      const values = all.flatMap((each) => selectTrigger(each, EFFECTS.restart)?.expression ?? []);
      return values.length === 0 ? {} : { [MACHINES]: digest(values) };
    },
  });
}

/** Returns a text such as `3 hosts, Kafka 4.3`. */
function describeGroup({ hosts }: GroupSpec): string {
  const count = hosts.length === 1 ? '1 host' : `${hosts.length} hosts`;
  const software = hosts[0]?.services[0]?.software;
  if (software === undefined) return count;
  const { kind, label, release, version } = software;
  // A label may continue with the role, as in "Kafka broker".
  const product = label.toLowerCase().startsWith(`${kind} `) ? label.slice(0, kind.length) : label;
  return `${count}, ${product} ${release ?? version}`;
}

/**
 * Adding or removing a host must change no line about restarts. Those lines therefore have the values of the
 * first instance of each role, and every instance has a line of its own for what it does differently.
 */
function listEffects(group: GroupSpec, triggers: StepTriggers): Readonly<Record<string, string>> {
  const lines = new Map<string, Set<string>>();
  const add = (sentence: string, expression: string): void => {
    lines.getOrInsert(sentence, new Set()).add(expression);
  };
  const instances = listInstances(group, triggers);
  const servers = instances.filter(({ service }) => !isSidecar(service));
  const findFirst = ({ role }: Instance): Instance | undefined => servers.find((each) => each.role === role);
  for (const instance of instances)
    for (const { effect, isSecret, expression, parts } of listValues(instance)) {
      const isOwn = OWN_RESTARTS.includes(effect);
      if (isSecret) {
        // A sidecar's restart is not that of its host.
        const sentence = SENTENCES[isOwn && !servers.includes(instance) ? EFFECTS.noRestart : effect];
        for (const part of parts) add(`${sentence}: secret`, part);
      } else if (!isOwn) for (const part of parts) add(SENTENCES[effect], part);
      else if (findFirst(instance) === instance) add(SENTENCES[effect], expression);
    }
  for (const [key, { value, expression }] of listMembers(triggers)) {
    if (key === EFFECTS.fullStop) add(SENTENCES[key], expression);
    else if (key === 'data') add(STARTS_EMPTY, expression);
    // The other strings are ids of earlier steps, or are unknown while the hosts differ from the code.
    else if (typeof value === 'string') add(REPAIRS, expression);
  }
  const digests = [...lines].map(([sentence, values]): [string, string] => [
    sentence,
    sentence.endsWith(': secret') ? `sensitive(${digest([...values])})` : digest([...values]),
  ]);
  const own = instances.map((each): [string, string] => [each.name, digestOwnValues(each, findFirst(each))]);
  return {
    ...Object.fromEntries(digests),
    ...(PLACEMENT in triggers.value && { [INSTANCES]: renderObject(Object.fromEntries(own)) }),
  };
}

/** Covers the address, and the lines of files and settings that are not the same in `first`. */
function digestOwnValues(instance: Instance, first: Instance | undefined): string {
  const isLikeFirst =
    first === instance || (first?.service === instance.service && !hasOwnRestartValues(instance));
  if (isLikeFirst) return digest([instance.address, '[]']);
  const [own, others] = [splitLines(instance), first === undefined ? '[]' : splitLines(first)];
  return digest([
    instance.address,
    `setunion(setsubtract(${own}, ${others}), setsubtract(${others}, ${own}))`,
  ]);
}

function hasOwnRestartValues({ own }: Instance): boolean {
  return OWN_RESTARTS.some((effect) => own !== undefined && effect in own.value);
}

/** Splits the values whose change restarts the instance at each line break and comma. */
function splitLines(instance: Instance): string {
  const values = listValues(instance)
    .filter(({ effect, isSecret }) => OWN_RESTARTS.includes(effect) && !isSecret)
    .map(({ expression }) => expression);
  return String.raw`split(",", replace(join(",", [${values.join(', ')}]), "\\n", ","))`;
}

/** Equal values count once, so that a further host with the same secret changes nothing. */
function digest(expressions: readonly string[]): string {
  const digests = expressions.map((each) => `sha256(jsonencode(${each}))`);
  return `substr(sha256(join("", distinct([${digests.join(', ')}]))), 0, 6)`;
}
