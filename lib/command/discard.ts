import { Command } from 'commander';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { usesProvider } from '../alicloud/agent/permissions/deploy-policy';
import { StateResource } from '../core/terraform/state-file';
import { groupAgents, runAgent } from '../rollout/status/stack-agents';
import { resourcesIn } from '../rollout/status/stack-resources';
import { statusOfEach } from '../rollout/status/stack-status';
import { AccountAgent, requireAccountAgents } from './cloud-accounts';
import { confirm } from './confirm';
import { Project, Stack } from './project';
import { Terraform } from './terraform';
import { TerraformState } from './terraform-state';
import { assertNoneUsable, whyMayHoldData } from './discard-checks';
import { command } from './usage';

const MORE = `Turns off deletion protection and destroys the stack, without another deploy. It rejects a
stack in which a deploy has ever completed a cluster. If enough brokers have started for
clients to use a cluster, or if that cannot be checked, it needs --delete-data. Run it again
if it is interrupted.

Exit code: 0 done, 1 failed or cancelled, 2 wrong usage.`;
/** The arguments by which the cloud protects a resource. */
const PROTECTIONS = ['deletion_protection', 'deletion_protection_enabled', 'delete_protection'];

interface Options {
  readonly yes?: boolean;
  readonly deleteData?: boolean;
}

export function discardCommand(): Command {
  return command('discard', 'Destroy a stack on Alibaba Cloud whose first deploy has failed', MORE)
    .argument('[STACK]', 'optional if the app has only one stack')
    .option('-y, --yes', 'do not ask for confirmation')
    .option('--delete-data', 'also destroy a cluster that clients can already use')
    .action(async (name: string | undefined, { yes = false, deleteData = false }: Options) => {
      const stack = Project.synthesise().stack(name);
      const accounts = requireAccountAgents(stack);
      const terraform = await Terraform.withProvidersOfDeploy(stack);
      const state = await TerraformState.pull(terraform);
      const present = state.managed;
      if (present.length === 0) {
        console.log(`${stack.name} has no resources.`);
        return;
      }
      assertNoData(stack, accounts, present);
      const count = (type: string): number => present.filter((each) => each.type === type).length;
      if (!deleteData && count('alicloud_instance') > 0)
        assertNoneUsable(await statusOfEach(groupAgents(stack.directory)));
      const keys = state.backupKeys().size;
      const warning =
        `This destroys all of ${stack.name}. Machines: ${count('alicloud_instance')}. ` +
        `Data disks: ${count('alicloud_ecs_disk')}.${keys > 0 ? ` Backup keys: ${keys}.` : ''}`;
      if (yes) console.log(warning);
      else await confirm(warning, stack.name, 'nothing was destroyed');
      for (const agent of accounts) await unprotect(stack, agent, present);
      console.log(`${stack.name}: destroying, which can take several minutes`);
      await withoutPreventDestroy(stack, () => terraform.run(['destroy', '-auto-approve']));
      console.log(`${stack.name}: destroyed`);
    });
}

function assertNoData(
  stack: Stack,
  accounts: readonly AccountAgent[],
  present: readonly StateResource[],
): void {
  const programs = accounts.map(({ program }) => program);
  const hasOtherGroups = groupAgents(stack.directory).some(({ program }) => !programs.includes(program));
  const reason = whyMayHoldData(present, { platforms: accounts.length, hasOtherGroups });
  if (reason === undefined) return;
  throw new Error(
    `${stack.name} may hold data, since ${reason}. To destroy it, deploy with deletionProtection: false, and then ` +
      `run npx cdktf destroy ${stack.name}`,
  );
}

async function unprotect(
  stack: Stack,
  agent: AccountAgent,
  present: readonly StateResource[],
): Promise<void> {
  const own = resourcesIn(stack.directory).filter((each) => usesProvider(each, agent.request.provider));
  const resources = present
    .filter(({ type, name }) => own.some((each) => each.type === type && each.name === name))
    .flatMap(({ type, instances }) =>
      instances
        .map(({ attributes }) => attributes as Readonly<Record<string, unknown>>)
        .filter((values) => PROTECTIONS.some((each) => values[each] === true || values[each] === 'on'))
        .map(({ id }) => ({ type, id: String(id) })),
    );
  if (resources.length > 0 && (await runAgent(agent, { command: 'unprotect', resources })) !== 0)
    throw new Error('Cannot turn off deletion protection, so nothing was destroyed.');
}

/** Restores the file afterwards, since an app with its own `outdir` shares it with `cdktf`. */
async function withoutPreventDestroy({ directory }: Stack, step: () => Promise<unknown>): Promise<void> {
  const path = join(directory, 'cdk.tf.json');
  const original = readFileSync(path, 'utf8');
  const configuration: unknown = JSON.parse(original, (name, value: unknown) =>
    name === 'prevent_destroy' ? false : value,
  );
  writeFileSync(path, JSON.stringify(configuration));
  try {
    await step();
  } finally {
    writeFileSync(path, original);
  }
}
