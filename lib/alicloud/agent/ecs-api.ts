import Credential from '@alicloud/credentials';
import OpenApi, { $OpenApiUtil, OpenApiUtil } from '@alicloud/openapi-core';
import { RuntimeOptions } from '@darabonba/typescript';
import { AgentError, pause } from '../../rollout/agent/engine';

const VERSION = '2014-05-26';
/** Network errors. */
const UNREACHED = /Timeout|ECONN|ENOTFOUND|EAI_AGAIN|EPIPE|socket hang up/i;
/**
 * Temporary cloud errors, throttling, and conflicts with an earlier request.
 * Also matches the answer of a gateway, which is not JSON.
 */
const REFUSED_FOR_NOW =
  /Throttling|ServiceUnavailable|InternalError|SystemBusy|IdempotentProcessing|InstanceNotReady|InvalidOperation\.Conflict|Unexpected (token|end of JSON)|not valid JSON/i;
/** How long to retry temporary errors. An instance can change its type only once in five minutes. */
const PATIENCE_MILLISECONDS = 120_000;
const PATIENCE_BY_ACTION: Readonly<Record<string, number>> = { ModifyInstanceSpec: 360_000 };
const PAUSE_MILLISECONDS = { first: 500, longest: 8000 };

/** Regions that use the central endpoint, as in the official SDK and the provider. Others have their own. */
const CENTRAL = ['cn-hangzhou-finance', 'cn-north-2-gov-1', 'cn-shanghai-finance-1', 'cn-shenzhen-finance-1'];

/** Parameters of a request by their names in the API reference. */
export type Parameters = Readonly<Record<string, string | number | boolean | readonly unknown[]>>;

/** The API of ECS, as far as a roll-out needs it. */
export interface IEcsApi {
  /**
   * Sends a request, which must be safe to repeat, and returns the answer.
   * @throws AgentError with the code of the cloud when it refuses
   */
  request(action: string, parameters: Parameters): Promise<unknown>;
}

/** The ECS API of one region. Uses only the core of the official SDK, whose request classes take 30 MB. */
export class EcsApi implements IEcsApi {
  private readonly client: OpenApi;
  /** Added to the reason where the cloud cannot be reached. */
  private readonly hint: string;

  /** Honours the provider's endpoint variables, e.g. `https://ecs-vpc.cn-hangzhou.aliyuncs.com`. */
  public constructor(
    private readonly region: string,
    credential: Credential,
    variables: NodeJS.ProcessEnv,
  ) {
    const named = variables['ALIBABA_CLOUD_ENDPOINT_ECS'] ?? variables['ECS_ENDPOINT'];
    const proxy = variables['HTTPS_PROXY'] ?? variables['https_proxy'] ?? '';
    this.hint =
      proxy === '' ? '' : ' (HTTPS_PROXY is for the provider alone: roll-outs ask the cloud directly)';
    const [, protocol = 'https', host = ''] = /^(?:(https?):\/\/)?(.*?)\/?$/.exec(named ?? '') ?? [];
    const endpoint = host === '' ? endpointOf(region) : host;
    this.client = new OpenApi(
      new $OpenApiUtil.Config({ credential, endpoint, protocol, regionId: region, readTimeout: 60_000 }),
    );
  }

  public async request(action: string, parameters: Parameters): Promise<unknown> {
    const deadline = Date.now() + (PATIENCE_BY_ACTION[action] ?? PATIENCE_MILLISECONDS);
    for (let wait = PAUSE_MILLISECONDS.first; ; wait = Math.min(2 * wait, PAUSE_MILLISECONDS.longest)) {
      try {
        return await this.ask(action, parameters);
      } catch (error) {
        const reason = reasonOf(error);
        const unreached = UNREACHED.test(reason);
        const passes = unreached || isServerError(error) || REFUSED_FOR_NOW.test(reason);
        if (!passes || Date.now() + wait > deadline)
          throw new AgentError(`${action}: ${reason}${unreached ? this.hint : ''}`);
        await pause(wait);
      }
    }
  }

  private async ask(action: string, parameters: Parameters): Promise<unknown> {
    const answer = await this.client.callApi(
      new $OpenApiUtil.Params({
        ...{ action, version: VERSION, protocol: 'HTTPS', pathname: '/', method: 'POST' },
        ...{ authType: 'AK', style: 'RPC', reqBodyType: 'formData', bodyType: 'json' },
      }),
      // Parameters go in the body. A URL has a length limit, and shows up in SDK errors and logs.
      new $OpenApiUtil.OpenApiRequest({
        body: OpenApiUtil.query({ RegionId: this.region, ...parameters }),
      }),
      new RuntimeOptions({}),
    );
    return answer['body'];
  }
}

/** Returns the ECS endpoint of `region`. */
export function endpointOf(region: string): string {
  return CENTRAL.includes(region) ? 'ecs.aliyuncs.com' : `ecs.${region}.aliyuncs.com`;
}

function isServerError(error: unknown): boolean {
  const { statusCode } = error as { readonly statusCode?: unknown };
  return typeof statusCode === 'number' && statusCode >= 500;
}

/** Formats the code and message of an SDK error as one line. */
function reasonOf(error: unknown): string {
  const { code, message } = error as { readonly code?: unknown; readonly message?: unknown };
  const words = String(message).split('\n')[0] ?? '';
  return typeof code !== 'string' || words.includes(code) ? words : `${code}: ${words}`;
}
