import { Command } from 'commander';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { deployStatements, unknownTypes } from '../alicloud/agent/permissions/deploy-policy';
import {
  printedPolicies,
  ROLE_POLICIES_FILE,
  RolePolicy,
  Statement,
} from '../alicloud/agent/permissions/policy-document';
import { blocksIn } from '../rollout/status/stack-resources';
import { requireAccountAgents } from './cloud-accounts';
import { Project, Stack } from './project';
import { command, known, UsageError } from './usage';

const MORE = `Prints JSON for a custom policy in the RAM console. It allows the deploy, plan and destroy of this stack, and the
commands of cdktf-brokers. Print it again after you add a kind of resource. Needs no credentials.

Exit code: 0 done, 1 failed, 2 wrong usage.`;

export function policyCommand(): Command {
  return command('policy', 'Print the RAM policy that a stack on Alibaba Cloud needs', MORE)
    .argument('[STACK]', 'may be left out where there is one')
    .option('--role <NAME>', "print what the machines' own ramRole needs instead")
    .action((name: string | undefined, { role }: { readonly role?: string }) => {
      const stack = Project.synthesise().stack(name);
      const policies = printedPolicies(role === undefined ? ofDeploy(stack) : ofRole(stack, role));
      if (policies.length === 0) console.error(`${role ?? ''} needs no policy for images or backups.`);
      if (policies.length > 1)
        console.error(`One policy would be too long for RAM. Create these ${policies.length}:`);
      if (policies.join().includes('FILL-IN')) console.error('Replace FILL-IN with the name of the bucket.');
      if (policies.length > 0) console.log(policies.join('\n\n'));
    });
}

function ofDeploy(stack: Stack): readonly Statement[] {
  const platforms = requireAccountAgents(stack).map(({ request }) => request);
  const blocks = blocksIn(stack.directory);
  const others = unknownTypes(blocks);
  if (others.length > 0) console.error(`Add the actions of your own resources: ${others.join(', ')}.`);
  return deployStatements(blocks, platforms);
}

function ofRole({ name, directory }: Stack, role: string): readonly Statement[] {
  const path = join(directory, ROLE_POLICIES_FILE);
  if (!existsSync(path)) throw new UsageError(`stack ${name} names no ramRole: set it to ${role} first`);
  const all = JSON.parse(readFileSync(path, 'utf8')) as RolePolicy[];
  known(
    'ramRole',
    role,
    all.map((each) => each.role),
  );
  return all.flatMap((each) => (each.role === role ? each.statements : []));
}
