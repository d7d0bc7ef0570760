import { Command } from '../../core/model/hosts/service';
import { DriftSource } from '../../rollout/agent/health/drift-lines';
import { AgentInput } from '../../rollout/agent/input';
import { DeclaredGroup } from '../../rollout/agent/request';
import { Entry } from './entries';

/** The input of the agent that applies declarations through a platform. */
export interface DeclarationsInput extends AgentInput {
  /**
   * Identifies a stack's record. It is not in the request, whose values a destroy step does not get.
   * Is empty in the stack's first plan.
   */
  readonly owner?: string;
  /** The result of `GroupAccess.exportValues`. */
  readonly access?: string;
}

/** The objects that the app's other stacks declare in the code for one cluster, by the name of the stack. */
export type OtherStacks = Readonly<Record<string, readonly Entry[]>>;

/** What a stack declares on brokers that it does not run. */
export interface DeclarationsRequest {
  /** Name of the cluster in messages. */
  readonly name: string;
  /** Name of the declaring stack, for the messages of other stacks. @default unknown */
  readonly stack?: string;
  /** Definitions in RabbitMQ's JSON, with placeholders for `secrets`. */
  readonly definitions: string;
  /** `OtherStacks` as JSON. @default no other stack declares on the cluster */
  readonly otherStacks?: string;
  /** The values must never be printed. */
  readonly secrets: readonly { readonly name: string; readonly value: string }[];
  /** The `SecretTimes` of `secrets`, as JSON. @default none is generated */
  readonly secretTimes?: string;
}

/** A request to apply declarations through the management API. */
export interface ManagementRequest extends DeclarationsRequest {
  /** Distinguishes this state's declarations from those of other states. @default nothing is ever removed */
  readonly owner?: string;
  /** A random value from the state, which protects the record of users' passwords. @default empty */
  readonly recordKey?: string;
  /** Management URLs, tried in order. */
  readonly urls: readonly string[];
  readonly user: string;
  /** Must never be printed. */
  readonly password: string;
  /** PEM certificates that verify the API. @default the CAs that Node.js trusts */
  readonly certificateAuthority?: string;
  /** Name that their certificate must have. @default the host of each URL */
  readonly serverName?: string;
  /** How long to wait for one of `urls` to answer. */
  readonly timeoutSeconds: number;
}

/** A request to apply declarations through the agent of the cluster's platform. */
export interface PlatformRequest extends DeclarationsRequest {
  /** Path of that agent, from the folder of the stack. */
  readonly program: string;
  /** The result of `GroupAccess.describeGroup`. */
  readonly group: DeclaredGroup;
  /** Runs `rabbitmq-for-stack.sh`. */
  readonly command: Command;
}

/** Names the declaring stack, which has the passwords. */
export function toDriftSource({ stack = 'STACK', name }: DeclarationsRequest): DriftSource {
  return { stack, cluster: name };
}
