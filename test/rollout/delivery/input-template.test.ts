import { TerraformOutput, TerraformStack, TerraformVariable, Testing } from 'cdktf';
import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import { EcsInput } from '../../../lib/alicloud/agent/input';
import { INPUT_VARIABLE, PLAN_ACTION } from '../../../lib/rollout/agent/input';
import { ComputedValue, renderInput } from '../../../lib/rollout/delivery/input-template';
import { parseSynthesisedInput } from '../../../lib/rollout/stack/synthesised-input';
import { applied } from '../../core/terraform/applied';

const AWKWARD = 'a "quote", a \\ and\na line with 表';
const LITERAL = `\${x} %{y} $\${z} } ${AWKWARD}`;

describe('the input of an agent', () => {
  const stack = new TerraformStack(Testing.app(), 'stack');
  const { stringValue } = new TerraformVariable(stack, 'text', { default: AWKWARD });
  new TerraformVariable(stack, 'role', { default: 'deployer' });
  const json = renderInput<EcsInput>({
    request: LITERAL,
    state: () => undefined,
    firewalls: () => [`id ${stringValue}`],
    identity: ComputedValue.fromArguments({ roleArn: '${var.role}', policy: stringValue }),
    rules: { declaredIds: [], undeclaredCount: ComputedValue.fromExpression('length({ a = 1 })') },
  });
  new TerraformOutput(stack, 'texts', { value: [json] });
  const configuration = JSON.parse(Testing.synth(stack, true)) as { output: { texts: { value: [string] } } };

  it('keeps literal strings, and gets the values of tokens and expressions', () => {
    expect(JSON.parse(applied(configuration)[0] ?? '')).toEqual({
      request: LITERAL,
      firewalls: [`id ${AWKWARD}`],
      identity: { roleArn: 'deployer', policy: AWKWARD },
      rules: { declaredIds: [], undeclaredCount: 1 },
    });
  });

  it('can be read without Terraform', () => {
    expect(parseSynthesisedInput({ [INPUT_VARIABLE]: configuration.output.texts.value[0] })).toMatchObject({
      request: LITERAL,
      identity: { roleArn: '${var.role}' },
      rules: { undeclaredCount: '${jsonencode(length({ a = 1 }))}' },
    });
  });

  it('comes from standard input in a plan', () => {
    const program = `const { readInput } = require(process.argv[1]); readInput(); readInput().request`;
    const args = ['-p', program, resolve('dist/lib/rollout/agent/input.js'), PLAN_ACTION];
    const input = JSON.stringify({ input: JSON.stringify({ request: LITERAL }) });
    expect(execFileSync(process.execPath, args, { input, encoding: 'utf8' })).toBe(`${LITERAL}\n`);
  });
});
