/** Predicts at synth what the agent will do about a changed file or secret. */
import { FileSpec, ServiceSecret, ServiceSpec } from '../../core/model/hosts/service';
import { secretNamesIn } from '../../core/model/secrets/secret';

/**
 * The keys under which a diff shows values, from the mildest effect of a change to the strongest.
 * They sort after the key `name`, which Terraform then prints as their heading.
 */
export const EFFECTS = {
  newMachines: 'only affects new machines',
  noRestart: 'reconfigures without a restart',
  /** Valkey's and Kafka's settings, and RocketMQ's proxies when `tls` is added. */
  serverDecides: 'possibly restarts one host at a time',
  /** A file, such as a plugin, that needs a restart only for new contents. */
  restartIfChanged: 'restarts if changed, not if added or removed',
  restart: 'restarts one host at a time',
  fullStop: 'stops all hosts at once',
} as const;

export type Effect = (typeof EFFECTS)[keyof typeof EFFECTS];

const BY_STRENGTH: readonly Effect[] = Object.values(EFFECTS);

const EFFECT_BY_SECRET_CHANGE: Readonly<Record<NonNullable<ServiceSecret['onChange']>, Effect>> = {
  none: EFFECTS.noRestart,
  reload: EFFECTS.noRestart,
  restart: EFFECTS.restart,
  'full-stop': EFFECTS.fullStop,
};

/** Returns the effect of a change of one of the service's files. */
export function effectOfFile(
  { operations, restartCauseFiles }: ServiceSpec,
  { path, onChange, onReplace }: Pick<FileSpec, 'path' | 'onChange' | 'onReplace'>,
): Effect {
  if (onChange === 'restart') return EFFECTS.restart;
  if (onReplace === 'restart') return EFFECTS.restartIfChanged;
  const isJudged = restartCauseFiles?.includes(path) ?? onChange === 'reload';
  return operations.restartCause !== undefined && isJudged ? EFFECTS.serverDecides : EFFECTS.noRestart;
}

/** Sorts the service's secrets by the effect of a new value, which also changes the files that contain it. */
export function secretsByEffect(service: ServiceSpec): ReadonlyMap<Effect, readonly ServiceSecret[]> {
  const ofFiles = new Map<string, Effect>();
  for (const file of service.files) {
    const effect = effectOfFile(service, file);
    for (const name of secretNamesIn(file.text))
      ofFiles.set(name, pickStrongerEffect(effect, ofFiles.get(name)));
  }
  const sorted = new Map<Effect, ServiceSecret[]>();
  for (const secret of service.secrets) {
    const effect = pickStrongerEffect(
      EFFECT_BY_SECRET_CHANGE[secret.onChange ?? 'none'],
      ofFiles.get(secret.name),
    );
    sorted.getOrInsert(effect, []).push(secret);
  }
  return sorted;
}

function pickStrongerEffect(one: Effect, other = one): Effect {
  return BY_STRENGTH.indexOf(one) < BY_STRENGTH.indexOf(other) ? other : one;
}
