import { randomUUID } from 'node:crypto';
import { AgentError, pause } from '../../rollout/agent/engine';
import { IEcsApi } from './ecs-api';

/** States of an execution that is still to end. */
const GOING_ON: readonly string[] = ['Pending', 'Running', 'Scheduled', 'Stopping'];
/** Beyond the time that a command gets, until the cloud calls it late. */
const MARGIN_SECONDS = 60;
const POLL_MILLISECONDS = { first: 200, longest: 2000 };
/** Reasons of the cloud for which a command was not run, and which pass: the agent boots, renews itself, or has too much to do. */
const PASSING =
  /^(ClientNotRunning|ClientNotResponse|ClientIsUpgrading|DeliveryTimeout|TaskConcurrencyLimit)/;
/** How long these are waited for on a machine that has booted. */
const PATIENCE_SECONDS = 120;
/** Most characters of a command in Base64: the limit was 16 KB for long, and is 24 KB by now. */
export const MOST_CONTENT = 16_384;

/** An execution that has ended. */
export interface Execution {
  /** `Success`, `Failed` for an exit code other than 0, `Timeout`, or what the cloud says else. */
  readonly status: string;
  /** Standard output and standard error; the cloud keeps the last 24 KB. */
  readonly output: string;
  /** Why it could not be run, by the cloud's words. */
  readonly problem: string;
}

/** Whether the agent has not taken a command for a reason that passes. */
export function isPassing({ problem }: Execution): boolean {
  return PASSING.test(problem);
}

interface Results {
  readonly Invocation?: {
    readonly InvocationResults?: {
      readonly InvocationResult?: readonly {
        readonly InvocationStatus?: string;
        readonly Output?: string;
        readonly ErrorCode?: string;
        readonly ErrorInfo?: string;
      }[];
    };
  };
}
interface Statuses {
  readonly InstanceCloudAssistantStatusSet?: {
    readonly InstanceCloudAssistantStatus?: readonly { readonly CloudAssistantStatus?: string }[];
  };
}

/**
 * Runs commands on instances, without a way into their network. The cloud keeps what it ran, and what that printed, for four weeks, and
 * shows both to whoever may ask: neither may have a secret.
 */
export class CloudAssistant {
  public constructor(private readonly api: IEcsApi) {}

  /** Whether an instance runs. */
  public async isRunning(instanceId: string): Promise<boolean> {
    const answer = (await this.api.request('DescribeInstances', {
      InstanceIds: JSON.stringify([instanceId]),
    })) as { readonly Instances?: { readonly Instance?: readonly { readonly Status?: string }[] } };
    return answer.Instances?.Instance?.[0]?.Status === 'Running';
  }

  /** Whether the agent on an instance has answered the cloud within the last two minutes, also where that was before a boot. */
  public async isOnline(instanceId: string): Promise<boolean> {
    const answer = (await this.api.request('DescribeCloudAssistantStatus', {
      InstanceId: [instanceId],
    })) as Statuses;
    const [status] = answer.InstanceCloudAssistantStatusSet?.InstanceCloudAssistantStatus ?? [];
    return status?.CloudAssistantStatus === 'true';
  }

  /**
   * Runs a shell script as root, and waits for its end.
   * @param name what the cloud's list calls it
   * @param seconds after which it is ended, with all that it has started
   * @param patienceSeconds how long an agent that takes nothing is asked again
   * @throws AgentError when the cloud does not take it, or does not tell of its end
   */
  public async run(
    instanceId: string,
    name: string,
    script: string,
    seconds: number,
    patienceSeconds = PATIENCE_SECONDS,
  ): Promise<Execution> {
    const content = Buffer.from(script).toString('base64');
    if (content.length > MOST_CONTENT)
      throw new Error(`command "${name}" has ${content.length} characters, more than the cloud takes`);
    const deadline = Date.now() + patienceSeconds * 1000;
    for (;;) {
      const execution = await this.runOnce(instanceId, name, content, seconds);
      if (!isPassing(execution) || Date.now() > deadline) return execution;
      await pause(POLL_MILLISECONDS.longest);
    }
  }

  private async runOnce(
    instanceId: string,
    name: string,
    content: string,
    seconds: number,
  ): Promise<Execution> {
    const started = (await this.api.request('RunCommand', {
      Name: name,
      Type: 'RunShellScript',
      CommandContent: content,
      ContentEncoding: 'Base64',
      InstanceId: [instanceId],
      Timeout: seconds,
      TerminationMode: 'ProcessTree',
      KeepCommand: false,
      // Where an answer is lost, the same request is made again.
      ClientToken: randomUUID(),
    })) as { readonly InvokeId?: string };
    return this.end(started.InvokeId ?? '', seconds);
  }

  private async end(invocation: string, seconds: number): Promise<Execution> {
    const deadline = Date.now() + (seconds + MARGIN_SECONDS) * 1000;
    for (let wait = POLL_MILLISECONDS.first; ; wait = Math.min(1.5 * wait, POLL_MILLISECONDS.longest)) {
      await pause(wait);
      const answer = (await this.api.request('DescribeInvocationResults', {
        InvokeId: invocation,
      })) as Results;
      const [result] = answer.Invocation?.InvocationResults?.InvocationResult ?? [];
      const status = result?.InvocationStatus ?? 'Pending';
      if (!GOING_ON.includes(status)) {
        const output = Buffer.from(result?.Output ?? '', 'base64').toString('utf8');
        // The script itself tells why it has ended so.
        const ran = result?.ErrorCode === 'ExitCodeNonzero';
        const problem = [result?.ErrorCode, result?.ErrorInfo].filter(
          (text) => text !== undefined && text !== '',
        );
        return { status, output, problem: ran ? '' : problem.join(': ') };
      }
      if (Date.now() > deadline)
        throw new AgentError(`command ${invocation} of Cloud Assistant is ${status} after ${seconds} s`);
    }
  }
}
