import { AgentInput } from '../../../rollout/agent/input';
import { PoolMachine } from './request';

/** The input of an agent that works on a pool. */
export interface PoolInput extends AgentInput {
  /** Id of the group's roll-out resource. */
  readonly rollOut?: string;
  /** The machines of the first deploy. Null if the state does not have them. */
  readonly firstMachines?: readonly PoolMachine[] | null;
}
