/** Finds the key of the backups on the hosts, or in the state. */
import { adviseContext, CONFIRMATION_VARIABLES } from '../../core/model/deployment/confirmation';
import { formatKeyEntry } from '../../core/model/deployment/key-entry';
import { keysIn } from '../../core/terraform/cli/state-file';
import { Terraform } from '../../core/terraform/cli/terraform';
import { TerraformState } from '../../core/terraform/cli/terraform-state';
import { askAgent, GroupAgent, groupAgents } from '../../rollout/stack/stack-agents';
import { chooseGroup } from '../project/name-choice';
import { Stack } from '../project/project';
import { generatedSecretsOf } from '../state/generated-secrets';
import { UsageError } from '../usage';

/** The name of the secret on the hosts. */
const KEY = 'backup-key';

/**
 * Prints nothing but keys on standard output, so that they can go into a file. A generated key that the
 * code no longer uses comes before all others, since the next deploy would delete it.
 * @param only a cluster
 */
export async function printKey(stack: Stack, only: string | undefined): Promise<void> {
  const saved = groupAgents(stack.directory).filter(({ request }) => request.backup !== undefined);
  const state = await Terraform.forState(stack)
    .then((terraform) => TerraformState.pull(terraform))
    .catch((error: unknown) => {
      if (saved.length === 0) throw error;
      return undefined;
    });
  const used = saved.map(resourceOf);
  const unused = [...(state?.backupKeys() ?? [])].filter(([resource]) => !used.includes(resource));
  if (only === undefined && unused.length > 0) {
    for (const [resource, key] of unused) {
      console.error(`The state has this key as terraform_data.${resource}, and the code no longer uses it:`);
      console.log(key);
      printConfirmation(stack, state, key);
    }
    return;
  }
  if (saved.length === 0)
    throw new UsageError(`Stack ${stack.name} has no Backup, and its state has no key.`);
  const agents = only === undefined ? saved : [chooseGroup('backed-up cluster', only, saved)];
  const keys = await Promise.all(agents.map((agent) => keyOf(agent, state)));
  if (new Set(keys).size > 1)
    throw new UsageError('The clusters have different keys. Choose a cluster with --only.');
  const [key = ''] = keys;
  console.log(key);
  printConfirmation(stack, state, key);
}

/** Says how to confirm a copy of `key`, if the state generates it. */
function printConfirmation({ name }: Stack, state: TerraformState | undefined, key: string): void {
  const stored = keysIn(state?.all ?? []);
  const found =
    stored.find(({ resource }) => state?.secret(resource) === key) ??
    stored.find(({ resource }) => resource === '');
  if (found === undefined) return;
  const entry = formatKeyEntry(found.path, key);
  console.error(
    `Once you have stored it elsewhere, ${adviseContext(name, 'keyCopied', [entry])}, ` +
      `or set ${CONFIRMATION_VARIABLES.keyCopied}=${entry} for one command.`,
  );
}

/** Prefers the hosts, since a deploy that failed after a lost state has generated a useless key. */
async function keyOf(agent: GroupAgent, state: TerraformState | undefined): Promise<string> {
  try {
    return (await askAgent(agent, { command: 'backup-access' })).key;
  } catch (error) {
    const key = state?.secret(resourceOf(agent) ?? '');
    if (key === undefined) throw error;
    console.error(`Cannot read the key from any host of ${agent.request.name}. The state has this one:`);
    return key;
  }
}

function resourceOf(agent: GroupAgent): string | undefined {
  return generatedSecretsOf(agent).find(({ name }) => name === KEY)?.resource;
}
