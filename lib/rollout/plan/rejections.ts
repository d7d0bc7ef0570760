/**
 * Runs in a plan the checks by which a roll-out rejects a change before it changes a host.
 *
 * A plan sends no secret: the new files are rendered with those that the host has. So only the deploy can
 * check new certificates, secrets and images, values that Terraform computes, a new instance type or disk
 * size, and the first declarations of a stack.
 */
import { Command, SCRIPTS_DIRECTORY } from '../../core/model/hosts/service';
import { ContainerSettings, differingSettings, SETTINGS_LABEL } from '../../core/node/container-options';
import { AgentError } from '../agent/agent-error';
import { CommandResult } from '../agent/engine/engine';
import { execAll } from '../agent/engine/exec-all';
import { KeptValue, parseDrift } from '../agent/health/drift-lines';
import { DeclaredGroup, DeclaredService, UNKNOWN } from '../agent/request';
import { chooseChecks, mayChangeImage, requiresRestart } from '../agent/service/change-checks';
import { findDefaultUpgrade } from '../agent/service/default-version';
import { execScript } from '../agent/service/own-scripts';
import { Container, describeFailure } from '../agent/service/service-command';
import { HOST_SECONDS } from './facts';
import { packPlannedFiles } from './planned-files';

const CHECK_SECONDS = HOST_SECONDS - 3;
/** Higher codes say that a server did not answer, or that the check was killed. */
const MAX_REJECTION_CODE = 3;
/** Python ends with code 1 after a crash too, which an unknown value may cause. */
const CRASH = /^Traceback /m;
/** Appends the folder of the files, as `ServiceOperations.check` expects. */
const WITH_FOLDER = ['sh', '-c', '[ -n "${HAS_PLACEHOLDERS:-}" ] || exec "$@" "$STAGED_FILES"', 'sh'];

/** What the checks of one service have found. */
export interface CheckedChange {
  readonly host: string;
  /** Why the group rejects the change, whichever host is asked. @default it does not */
  readonly ofGroup?: readonly string[];
  /** Why the service rejects it. @default it does not */
  readonly ofService?: readonly string[];
  /** The values that its restart would lose. @default none */
  readonly lost?: readonly KeptValue[];
  /** Why a check has no result. @default all have one */
  readonly problem?: string;
}

/** A running service that a roll-out may change. */
export interface PlannedChange {
  readonly host: string;
  /** Paths of the delivered files that are not as declared. */
  readonly differing: readonly string[];
  /** Whether this service runs the check of the whole group. */
  readonly checksGroup: boolean;
}

type CheckName = 'group' | 'lostByRestart' | 'fits' | 'files';
type Check = readonly [name: CheckName, command: Command];

/** Whether a roll-out has any check for a service. */
export function hasChecks({ operations: { check, upgrade, fits, lostByRestart } }: DeclaredService): boolean {
  return (check ?? upgrade ?? fits ?? lostByRestart) !== undefined;
}

/** @throws AgentError if the container does not answer */
export async function checkChange(
  group: Pick<DeclaredGroup, 'name' | 'stack' | 'checkCommand'>,
  service: Container,
  change: PlannedChange,
): Promise<CheckedChange> {
  const { engine, container, declared } = service;
  const label = await engine.inspect(container, `{{index .Config.Labels "${SETTINGS_LABEL}"}}`);
  if (label === undefined) throw new AgentError(`container ${container} has stopped`);
  const settings = listChangedSettings(label, declared.settings);
  const { host } = change;
  const upgrade = mayChangeImage(settings) ? await findDefaultUpgrade(service) : undefined;
  if (upgrade !== undefined) return { host, ofService: [upgrade] };
  const checks = listChecks(group, declared, change, settings);
  if (checks.length === 0) return { host };
  const input = packPlannedFiles(declared, change.differing);
  if (input === undefined) return { host, problem: 'its new files are too large for a plan' };
  const stage = [
    `${SCRIPTS_DIRECTORY}/stage-planned`,
    `${CHECK_SECONDS}`,
    ...(declared.otherStacks?.wrapper ?? []),
  ];
  const results = await execAll([...checks.map(([, command]) => command), ['true']], (command) =>
    execScript(service, [...stage, ...command], { limitSeconds: HOST_SECONDS, input }),
  );
  // A command that has not ended shares its result with the last one.
  const answers = checks.flatMap(([name], index) => {
    const result = results[index];
    return result === undefined || result === results.at(-1) || !isAnswer(result) ? [] : { ...result, name };
  });
  const listReasons = (...names: readonly CheckName[]): readonly string[] =>
    answers
      .filter(({ name, code }) => names.includes(name) && code > 0 && code <= MAX_REJECTION_CODE)
      .map(describeFailure)
      .filter((reason) => !reason.includes(UNKNOWN));
  const kept = answers.find(({ name }) => name === 'lostByRestart')?.stdout ?? '';
  return {
    host,
    ofGroup: listReasons('group'),
    ofService: listReasons('fits', 'files'),
    lost: parseDrift(kept.split('\n'), { stack: group.stack, cluster: group.name, host }).kept,
    ...(answers.length < checks.length && { problem: 'a check did not finish' }),
  };
}

function isAnswer({ code, stderr }: CommandResult): boolean {
  return code <= MAX_REJECTION_CODE && !CRASH.test(stderr);
}

/** An unknown setting counts as unchanged. An unknown image changes with the version in the environment. */
function listChangedSettings(label: string, declared: ContainerSettings): readonly string[] {
  const unknown = Object.entries(declared).flatMap(([name, value]) =>
    JSON.stringify(value).includes(UNKNOWN) ? name : [],
  );
  const changed = differingSettings(label, declared).filter((name) => !unknown.includes(name));
  return unknown.includes('image') && changed.includes('environment') ? [...changed, 'image'] : changed;
}

/** The slowest check comes last. */
function listChecks(
  { checkCommand }: Pick<DeclaredGroup, 'checkCommand'>,
  { files, operations: { check, upgrade, fits, lostByRestart } }: DeclaredService,
  { differing, checksGroup }: PlannedChange,
  settings: readonly string[],
): readonly Check[] {
  const needsRestart = requiresRestart({ files }, settings, new Set(differing));
  const { checksFit, fileCheck } = chooseChecks({ needsRestart, imageDiffers: mayChangeImage(settings) });
  const mayChange =
    needsRestart ||
    files.some(({ deliveredTo, text }) => differing.includes(deliveredTo) || text.includes(UNKNOWN));
  const checks: readonly (readonly [CheckName, Command | false | undefined])[] = [
    ['group', checksGroup && checkCommand],
    ['lostByRestart', needsRestart && lostByRestart],
    ['fits', checksFit && fits],
    ['files', fileCheck === 'upgrade' ? upgrade : mayChange && check && [...WITH_FOLDER, ...check]],
  ];
  return checks.filter((each): each is Check => Array.isArray(each[1]));
}
