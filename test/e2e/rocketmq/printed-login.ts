import { parseEnv } from 'node:util';
import { Login } from '../../../examples/rocketmq/clients';
import { Deployment } from '../support/deployment';

const NAMES = {
  env: ['ROCKETMQ_ENDPOINTS', 'ROCKETMQ_ACCESS_KEY', 'ROCKETMQ_ACCESS_SECRET'],
  spring: ['rocketmq.name-server', 'rocketmq.producer.access-key', 'rocketmq.producer.secret-key'],
} as const;

/** Returns what `connect` prints for the user `app`: as `env` for gRPC, or as `spring` for remoting. */
export async function readPrintedLogin(
  deployment: Pick<Deployment, 'succeeds'>,
  cluster: string,
  format: keyof typeof NAMES = 'env',
): Promise<Login> {
  const printed = parseEnv(await deployment.succeeds('connect', cluster, '--user', 'app', '--as', format));
  const [endpoint, user, password] = NAMES[format].map((name) => printed[name]);
  if (endpoint === undefined || user === undefined || password === undefined)
    throw new Error(`connect has printed only ${Object.keys(printed).join(', ')}`);
  return { endpoint, user, password };
}
