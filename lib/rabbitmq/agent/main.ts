/** The program that applies the declarations of a stack to brokers that the stack does not run. */
import { fail, IO } from '../../rollout/agent/console';
import { AgentError } from '../../rollout/agent/engine';
import { readRequest } from '../../rollout/agent/request';
import { declare } from './declare';
import { runInBroker } from './platform-agent';
import { ManagementRequest, PlatformRequest } from './request';

type Request = ManagementRequest | PlatformRequest;

async function main(action: string | undefined): Promise<void> {
  if (action !== 'declare' && action !== 'destroy')
    throw new AgentError(`unknown action ${action ?? '(none)'}: use declare or destroy`);
  await apply(readRequest(process.env, action !== 'destroy') as unknown as Request, action);
}

function apply(request: Request, action: 'declare' | 'destroy' | 'repair'): Promise<void> {
  if ('urls' in request) return declare(request, IO);
  return runInBroker(request, action, (line) => {
    IO.print(`${request.name}: ${line}`);
  });
}

main(process.argv[2]).catch(fail);
