/** Asks Terraform what it makes of files as editors save them. */
import { TerraformOutput, TerraformStack } from 'cdktf';
import { spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Secret, withLineEnd } from '../../lib/core/secret';
import { TerraformData } from '../../lib/core/terraform/blocks/terraform-data';
import { SecretConditions } from '../../lib/rollout/delivery/secrets';
import { createTestFolder, writeStack } from '../written-stack';

const sha256 = (text: string): string => hash('sha256', text);

/** Applies a stack with a password from a file, which has `content` only after synth. */
function apply(content: string): { readonly errors: string; readonly outputs: readonly unknown[] } {
  const path = join(createTestFolder(), 'password');
  writeFileSync(path, 'first');
  const cwd = writeStack((app) => {
    const stack = new TerraformStack(app, 'test');
    stack.addOverride('terraform.backend.local.path', `${path}.tfstate`);
    const secret = Secret.fromFile(path);
    new SecretConditions(stack, 'forms', new TerraformData(stack, 'checked', {}), () => [
      { name: 'shop', secret },
    ]);
    for (const [id, { value }] of Object.entries({
      a: secret,
      b: withLineEnd(secret),
      c: secret.derive('x'),
    }))
      new TerraformOutput(stack, id, { value, sensitive: true });
    return stack;
  });
  writeFileSync(path, content);
  const terraform = (...args: string[]) => spawnSync('terraform', args, { cwd, encoding: 'utf8' });
  terraform('init');
  const errors = terraform('apply', '-auto-approve', '-no-color').stderr.replace(/\s+/g, ' ');
  const outputs = JSON.parse(terraform('output', '-json').stdout) as Record<string, { value: unknown }>;
  return { errors, outputs: Object.values(outputs).map(({ value }) => value) };
}

it.each(['', '\n', '\r\n', '\n\n'])('takes a password without the line end %j', (end) => {
  const label = sha256('x').slice(0, 32);
  // A cookie or a derived password must not change because a release reads its file differently.
  expect(apply(`\ufeffs3cr$1t${end}`)).toEqual({
    errors: '',
    outputs: ['s3cr$1t', `s3cr$1t${end}`, sha256(`${label}s3cr$1t${end}`)],
  });
});

it.each([
  ['a carriage return', 'one\r\ntwo'],
  ['several lines with a line end', 'one\ntwo\n'],
  ['200 kB', 'a'.repeat(200_000)],
])('refuses a password with %s', (_, content) => {
  expect(apply(content).errors).toContain('at most 100 kB, and must not be empty, contain a carriage return');
});
