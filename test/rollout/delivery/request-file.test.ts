import { App, Lazy, TerraformStack, TerraformVariable } from 'cdktf';
import { mkdtempSync, readdirSync, readFileSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SynthesisedStack } from '../../../bench/synthesised-stack';
import { ServiceSpec } from '../../../lib/core/model/hosts/service';
import { Secret } from '../../../lib/core/secret';
import { TerraformData } from '../../../lib/core/terraform/blocks/terraform-data';
import { readRequest, UNKNOWN } from '../../../lib/rollout/agent/request';
import { parseSynthesisedInput } from '../../../lib/rollout/stack/synthesised-input';
import { applied } from '../../core/terraform/applied';
import { group, host, platformIn } from '../../docker/fixture';

const AWKWARD = 'a "quote", a \\ and\na line with 表';
const LITERAL = '${x} %{y} {"@text":[0]}';

/** Synthesises two hosts with the same service. */
function synthesise(
  service: (stack: TerraformStack) => Partial<ServiceSpec>,
  outdir = mkdtempSync(join(tmpdir(), 'request-')),
) {
  const app = new App({ outdir });
  const stack = new TerraformStack(app, 'stack');
  const declared = service(stack);
  platformIn(stack).place(() => group(host('app-1', declared), host('app-2', declared)));
  app.synth();
  const made = new SynthesisedStack(outdir, 'stack');
  const { BROKERS_INPUT = '', ...values } = made.agentCommands('roll-out')[0]?.environment ?? {};
  const path = join(made.folder, parseSynthesisedInput({ BROKERS_INPUT }).request ?? '');
  return { made, outdir, values, path, request: { BROKERS_INPUT: JSON.stringify({ request: path }) } };
}

/** One request, and the archive that its hosts share. */
const FILES = [/^app-\w+\.json$/, /^scripts-\w+\.json$/].map((name): unknown => expect.stringMatching(name));

describe('the request of a group', () => {
  const { made, values, request } = synthesise((stack) => {
    const { stringValue } = new TerraformVariable(stack, 'text', {});
    const { numberValue } = new TerraformVariable(stack, 'size', {});
    return {
      environment: {
        MIXED: `${LITERAL} ${stringValue} ${numberValue}`,
        LATE: Lazy.stringValue({ produce: () => 'known at synth' }),
        '@text': LITERAL,
      },
      memoryMiB: numberValue,
      secrets: [{ name: 'key', secret: Secret.of(stringValue) }],
    };
  });
  const serviceIn = (variables: NodeJS.ProcessEnv, delivers: boolean) =>
    readRequest(variables, delivers).hosts[1]?.services[0];

  it('reaches the agent with the values that Terraform has, and leaves none to its children', () => {
    const expressions = Object.values(values).map((each) => (each.includes('docker_image') ? 'image' : each));
    const evaluated = applied({
      variable: { text: { default: AWKWARD }, size: { default: '512' } },
      output: { texts: { value: expressions } },
    });
    const variables = {
      ...request,
      ...Object.fromEntries(Object.keys(values).map((name, at) => [name, evaluated[at]])),
    };
    expect(serviceIn(variables, true)).toMatchObject({
      settings: { environment: { MIXED: `${LITERAL} ${AWKWARD} 512`, '@text': LITERAL }, memoryMiB: 512 },
      secrets: [{ name: 'key', value: AWKWARD }],
    });
    expect(variables).toEqual(request);
  });

  it('has one variable for each value, however many hosts have it', () => {
    expect(Object.values(values).slice(1)).toEqual([
      '${var.text}',
      '${var.size}',
      '${nonsensitive(sensitive(base64encode(sensitive(var.text))))}',
    ]);
  });

  it('is one file for all actions, of which only those that deliver get values', () => {
    expect(readdirSync(join(made.folder, 'requests'))).toEqual(FILES);
    const getsValues = (action: string) =>
      made.agentCommands(action).map(({ environment }) => 'BROKERS_VALUE_0' in environment);
    expect(['first-start', 'roll-out', 'leave', 'remove'].flatMap(getsValues)).toEqual([
      true,
      true,
      false,
      false,
    ]);
  });

  it('is read without Terraform as far as synth knows it', () => {
    expect(serviceIn({ ...request }, false)).toMatchObject({
      settings: { image: UNKNOWN, environment: { LATE: 'known at synth' } },
      secrets: [{ value: UNKNOWN }],
    });
  });

  it.each([
    [{}, 'BROKERS_INPUT has no "request". The agent must be started by Terraform.'],
    [request, 'BROKERS_VALUE_0 is not set'],
    [
      { BROKERS_INPUT: '{"request":"requests/gone.json"}' },
      "requests/gone.json is missing from the stack's folder. Synthesise and plan again",
    ],
  ])('is not delivered when something is missing, case %#', (variables, message) => {
    expect(() => readRequest({ ...variables }, true)).toThrow(message);
  });

  it('takes a value of another stack from its state', () => {
    const other = synthesise((stack) => ({
      environment: { ID: new TerraformData(new TerraformStack(App.of(stack), 'other'), 'data', {}).id },
    }));
    expect(other.values['BROKERS_VALUE_1']).toMatch(/^\$\{data\.terraform_remote_state\./);
  });

  it('is kept for a running deploy when another synth changes the group, and removed after a day', () => {
    const first = synthesise(() => ({ environment: { A: 'first' } }));
    const change = () => synthesise(() => ({ environment: { A: 'second' } }), first.outdir);
    change();
    expect(readFileSync(first.path, 'utf8')).toContain('"first"');
    utimesSync(first.path, 0, Date.now() / 1000 - 25 * 3600);
    expect(readdirSync(join(change().made.folder, 'requests'))).toEqual(FILES);
  });
});
