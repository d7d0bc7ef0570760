// Deploys `prod` as a subscription to a cloud that rejects free resources, or lists them late. No broker runs.
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { OLDEST_ALICLOUD_RELEASE } from '../../lib/core/model/deployment/required-providers';
import { Fault, parsePolicies } from '../../simulator/lib';
import { NewAccount } from './ecs/new-account';

const SETTINGS = {
  registry: 'registry.example.com/brokers',
  natGateway: true,
  clients: ['10.0.0.0/8'],
  billing: { method: 'subscription', months: 12 },
};
const RULE = 'alicloud_security_group_rule';
const ENTRY = 'alicloud_slb_acl_entry_attachment';
const LATE_RULES: Fault = { kind: 'late-rules', milliseconds: 1000 };

let account: NewAccount;

function addFaults(...faults: readonly Fault[]): void {
  for (const fault of faults) account.cloud.provider.faults.add(fault);
}

/** Makes the next deploy create the rules again. */
function removeRules(): void {
  const { provider } = account.cloud;
  for (const { id } of provider.resources(RULE)) provider.remove(RULE, id);
}

async function succeeding(result: ReturnType<NewAccount['brokers']>): Promise<string> {
  const { code, output } = await result;
  expect(code, output.slice(-4000)).toBe(0);
  return output;
}

beforeAll(async () => {
  account = await NewAccount.start();
  account.configure(SETTINGS);
});

beforeEach(() => {
  account.cloud.provider.faults.clear();
});

afterAll(() => {
  account.remove();
});

// Each test continues with the state of the one before.
it.each([ENTRY, RULE])('buys nothing if the cloud refuses an %s', async (type) => {
  removeRules();
  addFaults({ kind: 'quota', type, most: 0 });
  const { code, output } = await account.deploy();
  expect(output).toContain(`the account has 0 of ${type}`);
  expect([code, account.billed]).toEqual([1, []]);
});

it('buys nothing if a release of the provider fails a rule that is listed late', async () => {
  addFaults(LATE_RULES, { kind: 'release', item: '1.289.0' });
  const { code, output } = await account.deploy();
  expect(output).toContain('ResourceNotfound');
  expect([code, account.billed]).toEqual([1, []]);
});

it('buys only the load balancer if the cloud refuses its listener', async () => {
  addFaults({ kind: 'quota', type: 'alicloud_slb_listener', most: 0 });
  expect([(await account.deploy()).code, account.billed]).toEqual([1, ['slb_load_balancer']]);
});

it('deploys with late rules, the oldest supported release and exactly the printed policy', async () => {
  removeRules();
  const statements = parsePolicies(await succeeding(account.brokers('policy', 'prod')));
  addFaults(LATE_RULES, { kind: 'release', item: OLDEST_ALICLOUD_RELEASE }, { kind: 'policy', statements });
  await succeeding(account.deploy());
  expect(account.billed.filter((type) => type === 'instance')).toHaveLength(3);
  await succeeding(account.terraform('plan', '-detailed-exitcode'));
});

it.each([
  ['create', ['10.0.0.0/8', '192.168.0.0/16']],
  ['delete', ['10.0.0.0/8']],
])('touches no machine to %s the rules of a client', async (expected, clients) => {
  const { journal } = account.cloud.provider;
  journal.length = 0;
  account.cloud.events = [];
  addFaults(LATE_RULES);
  account.configure({ ...SETTINGS, clients });
  await succeeding(account.deploy());
  expect(new Set(journal.map(({ operation, type }) => `${operation} ${type}`))).toEqual(
    new Set([`${expected} ${RULE}`, `${expected} ${ENTRY}`]),
  );
  expect(account.cloud.matching(/^[\w-]+: /)).toEqual([]);
});

it('creates only its zone if a DNS record is refused, and changes the kind of a front end without a cycle', async () => {
  const other = await NewAccount.start();
  onTestFinished(() => {
    other.remove();
  });
  const settings = {
    ...SETTINGS,
    billing: undefined,
    dnsZone: 'brokers.internal',
    deletionProtection: false,
  };
  other.configure(settings, { frontEnd: 'slb' });
  other.cloud.provider.faults.add({ kind: 'quota', type: 'alicloud_pvtz_zone_record', most: 0 });
  expect([(await other.deploy()).code, other.billed]).toEqual([1, ['pvtz_zone']]);
  other.cloud.provider.faults.clear();
  for (const frontEnd of ['slb', 'nlb', 'slb', 'haproxy-keepalived', 'nlb']) {
    other.configure(settings, { frontEnd });
    await succeeding(other.deploy());
  }
  expect(other.cloud.matching(/^delete alicloud_ecs_disk /)).toEqual([]);
});
