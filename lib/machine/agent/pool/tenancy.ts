/** Records on each machine which Terraform state owns a deployment, and what the deployment contains. */
import { shellQuote } from '../../../core/node/container-options';
import { assertOwned } from '../../../rollout/agent/deployment-owner';
import { inParallel } from '../../../rollout/rules/targets';
import { commandLine, execOrThrow, scriptCommand } from '../commands';
import { GoneMachines } from './gone-machines';
import { UPDATE_MARK } from './steps';
import { Pool, ReachedMachine } from './pool';
import { DATA_MARK, DeploymentRecord, homeOf, PoolMachine, PoolRequest } from './request';

/** A reason why a deploy must not continue. */
export interface DeployBlocker {
  /** Login of the machine. */
  readonly machine: string;
  readonly text: string;
  readonly fix: string;
}

/**
 * Finds the newest record of the deployment.
 * @param state id of the state. Without one, any owner's record counts
 * @param first the machines of the state's first deploy, which are asked when no declared one has a record
 */
export async function previousRecord(
  pool: Pool,
  state: string | undefined,
  first: readonly PoolMachine[] = [],
): Promise<DeploymentRecord | undefined> {
  const newestOf = async (machines?: readonly PoolMachine[]): Promise<DeploymentRecord | undefined> =>
    (await pool.survey(machines)).reached
      .flatMap(({ own }) =>
        own?.record !== undefined && own.owner === (state ?? own.owner) ? [own.record] : [],
      )
      .sort((one, other) => other.serial - one.serial)[0];
  return (await newestOf()) ?? newestOf(first);
}

/** Reports if another state owns the deployment, or if its services would no longer find their data. */
export async function tenancyObjections(
  { settings: { name, dataDirectory } }: Pool,
  { login, machine, own, others }: ReachedMachine,
  state: string | undefined,
): Promise<readonly DeployBlocker[]> {
  const rejectWith = (text: string, fix: string): DeployBlocker[] => [{ machine: login, text, fix }];
  if (own !== undefined && own.owner !== (state ?? own.owner)) {
    return rejectWith(
      `${name} was deployed here from another Terraform state`,
      'deploy with that state, or give this platform another name (deploymentName in YAML). ' +
        'After a lost state, or a change of the ' +
        "platform's construct id, run npx cdktf-brokers adopt",
    );
  }
  const renamed = others.find(({ owner }) => owner === state);
  if (renamed !== undefined)
    return rejectWith(
      `this deployment has the name ${renamed.name} here`,
      `set name: '${renamed.name}' again (deploymentName in YAML)`,
    );
  const before = own?.record?.dataDirectory ?? dataDirectory;
  if (before === dataDirectory) return [];
  const { code } = await machine.exec(
    commandLine('test', `${before}/${name}`, '-ef', `${dataDirectory}/${name}`),
  );
  if (code === 0) return [];
  return rejectWith(
    `the data is in ${before}, not in ${dataDirectory}`,
    `set dataDirectory: '${before}' again`,
  );
}

/**
 * Checks for a command that this project owns the deployment on those of `machines` that have one.
 * @throws AgentError if it may be another's
 */
export async function assertOwnTenants(pool: Pool, machines?: readonly PoolMachine[]): Promise<void> {
  const { reached } = await pool.survey(machines);
  for (const owner of new Set(reached.flatMap(({ own }) => own?.owner ?? []))) {
    const logins = reached.filter(({ own }) => own?.owner === owner).map(({ login }) => login);
    assertOwned({ title: `${pool.settings.name} on ${logins.join(', ')}`, ids: [owner] });
  }
}

/** Records `state` as the deployment's owner on a new machine. That machine counts as up to date. */
export async function claim(
  pool: Pool,
  { updates }: PoolRequest,
  reached: ReachedMachine,
  state: string,
): Promise<void> {
  if (reached.own !== undefined) return;
  const { name, dataDirectory } = pool.settings;
  const command = scriptCommand('pool-claim', homeOf(name), `${dataDirectory}/${name}`, DATA_MARK, state);
  await execOrThrow(reached.machine, command, `${reached.login} cannot be claimed`);
  if (updates !== undefined) await pool.mark(reached, UPDATE_MARK, updates.label);
}

/** Warns about each group that is new to the state, and starts on data from before a destroy or a removal. */
export async function warnOfKeptData(
  pool: Pool,
  { groups }: PoolRequest,
  previous: DeploymentRecord | undefined,
): Promise<void> {
  const { name, dataDirectory } = pool.settings;
  const added = groups.filter((group) => previous?.groups.some((each) => each.name === group.name) !== true);
  const { reached } = await pool.survey();
  for (const group of added) {
    const hosts = group.hosts.filter(({ hasData }) => hasData);
    const found = await inParallel(hosts, async (host) => {
      const machine = reached.find(({ address }) => address === host.address)?.machine;
      const answer = await machine?.exec(commandLine('test', '-d', `${dataDirectory}/${name}/${host.name}`));
      return answer?.code === 0;
    });
    if (found.includes(true)) {
      pool.io.print(
        `Warning: ${group.name} starts on the data of an earlier deployment, but its generated passwords are new. ` +
          `Give them to the clients: npx cdktf-brokers connect ${pool.settings.stack} ${group.name} --user NAME`,
      );
    }
  }
}

/** Writes the record to all declared machines that answer. Roll-outs begin only after that. */
export async function writeRecord(
  pool: Pool,
  { groups }: PoolRequest,
  previous: DeploymentRecord | undefined,
): Promise<void> {
  const serialiseRecord = (serial: number): string =>
    JSON.stringify({ ...pool.settings, groups, serial } satisfies DeploymentRecord);
  const { serial = 0 } = previous ?? {};
  const { reached } = await pool.survey();
  const gone = await GoneMachines.of(pool, previous);
  // A new serial number ends the confirmation for a machine that has come back.
  const isSame =
    serialiseRecord(serial) === JSON.stringify(previous) && !reached.some((each) => gone.has(each));
  const input = serialiseRecord(isSame ? serial : serial + 1);
  const path = shellQuote(`${homeOf(pool.settings.name)}/deployment.json`);
  await inParallel(
    reached.filter(({ own }) => JSON.stringify(own?.record) !== input),
    ({ machine, login }) =>
      execOrThrow(
        machine,
        `cat >${path}.new && sync ${path}.new && mv ${path}.new ${path}`,
        `cannot write the deployment record on ${login}`,
        {
          input,
        },
      ),
  );
}
