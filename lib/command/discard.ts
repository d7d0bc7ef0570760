import { Command } from 'commander';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { usesProvider } from '../alicloud/agent/permissions/deploy-policy';
import { StateResource } from '../core/terraform/state-file';
import { groupAgents, tellAgent } from '../rollout/status/stack-agents';
import { resourcesIn } from '../rollout/status/stack-resources';
import { AccountAgent, requireAccountAgents } from './cloud-accounts';
import { confirm } from './confirm';
import { Project, Stack } from './project';
import { Terraform } from './terraform';
import { TerraformState } from './terraform-state';
import { whyMayHaveServed } from './unserved-state';
import { command } from './usage';

const MORE = `Turns off deletion protection and destroys the stack, without another deploy. Refuses a stack in which a cluster
has ever served. Can be run again if it is interrupted.

Exit code: 0 done, 1 failed or refused, 2 wrong usage.`;
/** The arguments by which the cloud protects a resource. */
const PROTECTIONS = ['deletion_protection', 'deletion_protection_enabled', 'delete_protection'];

export function discardCommand(): Command {
  return command('discard', 'Destroy a stack on Alibaba Cloud whose first deploy has failed', MORE)
    .argument('[STACK]', 'may be left out where there is one')
    .option('-y, --yes', 'do not ask first')
    .action(async (name: string | undefined, { yes = false }: { readonly yes?: boolean }) => {
      const stack = Project.synthesise().stack(name);
      const accounts = requireAccountAgents(stack);
      const terraform = await Terraform.withProvidersOfDeploy(stack);
      const present = (await TerraformState.pull(terraform)).managed;
      if (present.length === 0) {
        console.log(`${stack.name} has no resources.`);
        return;
      }
      assertNeverServed(stack, accounts, present);
      const count = (type: string): number => present.filter((each) => each.type === type).length;
      const warning =
        `This destroys all of ${stack.name}. Machines: ${count('alicloud_instance')}. ` +
        `Data disks: ${count('alicloud_ecs_disk')}.`;
      if (yes) console.log(warning);
      else await confirm(warning, stack.name, 'nothing is destroyed');
      for (const agent of accounts) await unprotect(stack, agent, present);
      allowDestroy(stack);
      console.log(`${stack.name}: is being destroyed, which can take some minutes`);
      await terraform.run(['destroy', '-auto-approve']);
      console.log(`${stack.name}: is destroyed`);
    });
}

function assertNeverServed(
  stack: Stack,
  accounts: readonly AccountAgent[],
  present: readonly StateResource[],
): void {
  const programs = accounts.map(({ program }) => program);
  const hasOtherGroups = groupAgents(stack.directory).some(({ program }) => !programs.includes(program));
  const reason = whyMayHaveServed(present, { platforms: accounts.length, hasOtherGroups });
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
  if (resources.length > 0 && (await tellAgent(agent, { command: 'unprotect', resources })) !== 0)
    throw new Error('deletion protection cannot be turned off, so nothing is destroyed');
}

/** Changes only this command's own copy of the stack. */
function allowDestroy({ directory }: Stack): void {
  const path = join(directory, 'cdk.tf.json');
  const configuration: unknown = JSON.parse(readFileSync(path, 'utf8'), (name, value: unknown) =>
    name === 'prevent_destroy' ? false : value,
  );
  writeFileSync(path, JSON.stringify(configuration));
}
