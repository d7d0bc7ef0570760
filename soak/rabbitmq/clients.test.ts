import { afterAll, afterEach, beforeAll, vi } from 'vitest';
import { brokerKilled } from '../../test/e2e/clients/broker-killed';
import { copies } from '../../test/e2e/clients/copies';
import { delayRules } from '../../test/e2e/clients/delay-rules';
import { failingWork } from '../../test/e2e/clients/failing-work';
import { proxyKilled } from '../../test/e2e/clients/proxy-killed';
import { Shop } from '../../test/e2e/clients/shop';
import { unroutable } from '../../test/e2e/clients/unroutable';
import { waiting } from '../../test/e2e/clients/waiting';
import { provideImages } from '../../test/e2e/support/test-images';

// The clients under test log errors to standard error, and these tests cause errors on purpose.
vi.spyOn(console, 'error').mockImplementation(() => undefined);

let opened: Shop | undefined;
const shop = (): Shop => {
  if (opened === undefined) throw new Error('the shop is not open');
  return opened;
};

beforeAll(async () => {
  await provideImages();
  opened = await Shop.open();
});

afterEach(() => opened?.endClients());

afterAll(() => opened?.close());

unroutable(shop);
waiting(shop);
failingWork(shop);
copies(shop);
delayRules(() => ({ endpoint: shop().redis.endpoint, user: 'default', password: shop().redis.password }), 0);
brokerKilled(shop);
proxyKilled(shop);
