import { App, Testing } from 'cdktf';
import { parseSettings } from '../../lib/environments/settings/settings';
import { ProdStack } from '../../stacks/prod';
import { prodFile } from '../stacks/prod-file';
import { scan, ScanResult } from './support/scan/checkov';
import { EXPLAINED, explains } from './support/scan/explained';
import { POLICIES } from './support/scan/policies';

const FRONT_ENDS = ['slb', 'nlb', 'haproxy-keepalived'];
/** Optional settings that add resources to a stack. */
const MORE = {
  natGateway: true,
  operators: ['10.9.0.0/16'],
  dnsZone: 'brokers.internal',
  secrets: 'kms',
  ramRole: 'brokers',
  keyPair: 'operators',
  kmsKey: 'key-hzz0123456789abcdef',
  registry: 'acme-registry-vpc.cn-hangzhou.cr.aliyuncs.com/brokers',
  registryUser: 'puller',
};
/** The built-in checkov rules that apply to a resource of these stacks. */
const OWN_RULES = ['CKV_ALI_2', 'CKV_ALI_3'];

/**
 * Synthesises `prod` without `required_version`, `removed` and `moved`, which checkov 3.3 cannot read in
 * JSON.
 */
function prod(keys: object, top: object = {}): string {
  const settings = parseSettings('test', prodFile(keys, top));
  const synthesised = JSON.parse(Testing.synth(new ProdStack(new App(), 'prod', settings), true)) as {
    readonly terraform: object;
  };
  const terraform = { ...synthesised.terraform, required_version: undefined };
  return JSON.stringify({ ...synthesised, terraform, removed: undefined, moved: undefined }, undefined, 2);
}

/** A stack that has, for each rule, one resource that violates it. */
function wrong(): string {
  const resource: Record<string, Record<string, object>> = {};
  for (const { id, violation } of POLICIES) {
    resource[violation.type] = {
      ...resource[violation.type],
      [id]: { ...violation.arguments, tags: { rule: id } },
    };
  }
  return JSON.stringify({ resource }, undefined, 2);
}

let results: readonly ScanResult[];
const ofProd = (): readonly ScanResult[] => results.filter(({ stack }) => stack !== 'wrong');

beforeAll(async () => {
  const stacks = Object.fromEntries(
    FRONT_ENDS.flatMap((frontEnd): [string, string][] => [
      [frontEnd, prod({ frontEnd })],
      [`${frontEnd}-and-more`, prod({ frontEnd, queues: { orders: {} } }, MORE)],
    ]),
  );
  results = await scan({ ...stacks, wrong: wrong() });
});

it.each(POLICIES)('$id reports a violation', ({ id, violation }) => {
  const found = results.filter(({ stack, rule, passed }) => stack === 'wrong' && rule === id && !passed);
  expect(found.map(({ resource }) => resource)).toContain(`${violation.type}.${id}`);
});

it('every rule is asked of some stack', () => {
  const asked = new Set(ofProd().map(({ rule }) => rule));
  expect([...POLICIES.map(({ id }) => id), ...OWN_RULES].filter((rule) => !asked.has(rule))).toEqual([]);
});

describe.each(FRONT_ENDS)('prod behind %s', (frontEnd) => {
  it.each([frontEnd, `${frontEnd}-and-more`])('has no finding without an explanation: %s', (name) => {
    const found = ofProd().filter(({ stack, passed }) => stack === name && !passed);
    expect(ofProd().filter(({ stack, passed }) => stack === name && passed).length).toBeGreaterThan(20);
    expect(
      found.filter((finding) => !EXPLAINED.some((explanation) => explains(explanation, finding))),
    ).toEqual([]);
  });
});

it('no explanation is left without a finding', () => {
  const found = ofProd().filter(({ passed }) => !passed);
  expect(EXPLAINED.filter((explanation) => !found.some((finding) => explains(explanation, finding)))).toEqual(
    [],
  );
});
