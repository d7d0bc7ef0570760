import Credential from '@alicloud/credentials';
import { CloudApi, Parameters } from './cloud-api';

export type { Parameters };

/** The API of ECS, as far as a roll-out needs it. */
export interface IEcsApi {
  /**
   * Sends a request, which must be safe to repeat, and returns the answer.
   * @throws AgentError with the code of the cloud when it refuses
   */
  request(action: string, parameters: Parameters): Promise<unknown>;
}

/** The ECS API of one region. */
export class EcsApi extends CloudApi implements IEcsApi {
  public constructor(region: string, credential: Credential, variables: NodeJS.ProcessEnv) {
    super('ecs', { region, credential, variables });
  }
}
