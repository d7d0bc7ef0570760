/** The program that Terraform runs to apply declarations to an existing cluster. */
import { fail, IO } from '../../rollout/agent/console';
import { AgentError } from '../../rollout/agent/engine';
import { readRequest } from '../../rollout/agent/request';
import { declare } from './declare';
import { ManagementRequest } from './request';

async function main(action: string | undefined): Promise<void> {
  if (action !== 'declare') throw new AgentError(`unknown action ${action ?? '(none)'}: use declare`);
  await declare(readRequest(process.env, true) as unknown as ManagementRequest, IO);
}

main(process.argv[2]).catch(fail);
