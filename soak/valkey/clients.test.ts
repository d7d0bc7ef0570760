import { afterAll, beforeAll, vi } from 'vitest';
import { delayRules } from '../../test/e2e/clients/delay-rules';
import { killedWorkers } from '../../test/e2e/clients/killed-workers';
import { primaryLost } from '../../test/e2e/clients/primary-lost';
import { RedisLogin } from '../../test/e2e/clients/redis-clients';
import { Deployment } from '../../test/e2e/support/deployment';
import { provideImages } from '../../test/e2e/support/test-images';
import type { ValkeySettings } from '../../test/e2e/apps/products';

// The clients under test log errors to standard error, and these tests cause errors on purpose.
vi.spyOn(console, 'error').mockImplementation(() => undefined);

const PREFIX = 'e2e-recipes';
const HOSTS = [1, 2, 3].map((number) => `${PREFIX}-valkey-${number}`);
const deployment = new Deployment<ValkeySettings>(
  { prefix: PREFIX, subnet: '172.26.68.0/24', downAfterMilliseconds: 5000 },
  'valkey',
);
let outputs: Record<'primary_address' | `${'app' | 'administrator'}_${'name' | 'password'}`, string>;

const loginOf = (who: 'app' | 'administrator') => (): RedisLogin => ({
  endpoint: outputs.primary_address,
  user: outputs[`${who}_name`],
  password: outputs[`${who}_password`],
});

beforeAll(async () => {
  await provideImages();
  await deployment.mustApply();
  outputs = await deployment.outputs();
});

afterAll(() => deployment.remove());

delayRules(loginOf('administrator'), 2);
primaryLost(loginOf('app'), HOSTS);
// Last, because a server that starts again would replay all of these writes.
killedWorkers(loginOf('app'), 1);
