import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { App, TerraformOutput, TerraformStack, TerraformVariable, Testing } from 'cdktf';
import { ValidationError } from '../../lib/core/model/errors';
import { assertSecret } from '../../lib/core/model/secrets/secret';
import { Secret } from '../../lib/core/secret';
import { TerraformData } from '../../lib/core/terraform/blocks/terraform-data';
import { errorOf } from '../error-of';
import { applied } from './terraform/applied';

function synthesise(build: (stack: TerraformStack) => Secret): Record<string, never> {
  const stack = new TerraformStack(new App(), 'stack');
  const secret = build(stack);
  new TerraformData(stack, 'user', { input: secret.value });
  return JSON.parse(Testing.synth(stack, true)) as Record<string, never>;
}

describe('Secret', () => {
  it('generates at the first apply and never again, always marked sensitive', () => {
    const synthesised = synthesise((stack) => Secret.generate(stack, 'cookie'));
    expect(synthesised['resource']).toMatchObject({
      terraform_data: {
        cookie: {
          triggers_replace: '${sensitive(sha256(uuid()))}',
          lifecycle: { ignore_changes: ['triggers_replace', 'input'] },
        },
        user: { input: '${sensitive(terraform_data.cookie.triggers_replace)}' },
      },
    });
  });

  it('comes from a file, without its byte order mark and line end', () => {
    const folder = mkdtempSync(join(tmpdir(), 'secret-'));
    const path = join(folder, 'key "${1}".pem');
    writeFileSync(path, '\uFEFFhunter2\r\n');
    const scope = new TerraformStack(new App(), 'stack');
    new TerraformOutput(scope, 'texts', { value: [Secret.fromFile(path).value], sensitive: true });
    const text = Testing.synth(scope, true);
    expect(text).not.toContain('hunter2');
    expect(applied(JSON.parse(text) as object)).toEqual(['hunter2']);
    rmSync(folder, { recursive: true });
  });

  it('comes from a variable without a default', () => {
    const synthesised = synthesise((stack) => Secret.fromVariable(stack, 'admin_password'));
    expect(synthesised['variable']).toEqual({
      admin_password: {
        ...{ type: 'string', sensitive: true, nullable: false },
        validation: [
          {
            condition: '${length(var.admin_password) > 0}',
            error_message: 'admin_password is empty: give it a value, e.g. as TF_VAR_admin_password.',
          },
        ],
      },
    });
    expect(synthesised['resource']).toMatchObject({
      terraform_data: { user: { input: '${sensitive(var.admin_password)}' } },
    });
  });

  it.each(['admin password', '1st', 'a.b', 'größe', 'count', ''])('rejects the variable name %j', (id) => {
    expect(() => synthesise((stack) => Secret.fromVariable(stack, id))).toThrow(
      `Secret.fromVariable: id must be a valid Terraform variable name (letters, digits, _ and -, no digit or - first), got "${id}"`,
    );
  });

  it('accepts the token of another resource', () => {
    const synthesised = synthesise((stack) =>
      Secret.of(new TerraformData(stack, 'other', { input: 'x' }).id),
    );
    expect(synthesised['resource']).toMatchObject({
      terraform_data: { user: { input: '${sensitive(terraform_data.other.id)}' } },
    });
  });

  it('rejects plain text without repeating it', () => {
    const message = errorOf(() => Secret.of('hunter2'));
    expect(message).toMatch(/Secret\.of: token must be .* got plain text: use Secret\.generate/);
    expect(message).not.toContain('hunter2');
  });
});

describe('a secret that a machine fetches', () => {
  it('is a reference, with nothing secret in it', () => {
    const kms = Secret.fromKms('prod/rabbitmq', { field: 'cookie', versionId: 'v1' });
    const oos = Secret.fromOosParameter('brokers-admin', { version: 3 });
    expect(kms.reference).toEqual({ store: 'kms', name: 'prod/rabbitmq', field: 'cookie', versionId: 'v1' });
    expect(oos.reference).toEqual({ store: 'oos', name: 'brokers-admin', version: 3 });
  });

  it('has no value, and says what to use where one is needed', () => {
    expect(() => Secret.fromKms('prod/rabbitmq', { field: 'cookie' }).value).toThrow(
      new ValidationError(
        'KMS secret "prod/rabbitmq", field "cookie"',
        'only the ECS machines can fetch this secret, so Terraform does not know its value: ' +
          'use Secret.generate, Secret.fromVariable or Secret.of where a value is needed',
      ),
    );
    expect(() => Secret.fromOosParameter('admin').value).toThrow(
      /^OOS parameter "admin": only the ECS machines can fetch/,
    );
  });

  it('is accepted as a secret, while other secrets have no reference', () => {
    const stack = new TerraformStack(new App(), 'stack');
    expect(() => {
      assertSecret('cluster', 'cookie', Secret.fromKms('cookie'));
    }).not.toThrow();
    expect(Secret.generate(stack, 'cookie').reference).toBeUndefined();
  });

  it.each([
    'a',
    'prod/rabbitmq',
    'A.b_c+d=e@f-1',
    'acs/rds/x',
    'acs:kms:cn-hangzhou:1234567890:secret/prod/x',
    'x'.repeat(192),
  ])('accepts %s as the name of a KMS secret', (name) => {
    expect(Secret.fromKms(name).reference?.name).toBe(name);
  });

  it.each(['', 'with space', 'ünïcode', 'x'.repeat(193), 'acs:kms:cn-hangzhou:x:secret/prod', 'a"b'])(
    'rejects "%s" as the name of a KMS secret',
    (name) => {
      expect(() => Secret.fromKms(name)).toThrow(/^Secret\.fromKms: name must be 1-192 letters, .*, got "/);
    },
  );

  it.each(['admin', 'brokers_admin-1', 'oosAdmin', 'x'.repeat(180)])(
    'accepts %s as an OOS parameter',
    (name) => {
      expect(Secret.fromOosParameter(name).reference?.name).toBe(name);
    },
  );

  it.each(['', 'a/b', 'OOS-admin', 'ALIYUNx', 'x'.repeat(181)])(
    'rejects "%s" as an OOS parameter',
    (name) => {
      expect(() => Secret.fromOosParameter(name)).toThrow(
        /^Secret\.fromOosParameter: name must be 1-180 .*, got "/,
      );
    },
  );

  it.each([
    [{ region: 'hangzhou' }, 'region must look like cn-hangzhou, got "hangzhou"'],
    [
      { endpoint: 'https://kms.example' },
      'endpoint must be a host name with or without a port, got "https://kms',
    ],
    [{ endpoint: 'kms.example/path' }, 'remove https:// and any path'],
    [{ authority: '/etc/ca.pem' }, 'authority must be PEM text'],
    [{ field: '' }, 'field of "x" must not be empty'],
    [{ versionId: '' }, 'versionId of "x" must not be empty'],
    [{ versionStage: '' }, 'versionStage of "x" must not be empty'],
  ])('rejects %j', (options, problem) => {
    expect(() => Secret.fromKms('x', options)).toThrow(ValidationError);
    expect(() => Secret.fromKms('x', options)).toThrow(problem);
  });

  it.each([0, 101, 1.5, NaN])('rejects version %d of an OOS parameter', (version) => {
    expect(() => Secret.fromOosParameter('x', { version })).toThrow(
      `Secret.fromOosParameter: version must be a whole number from 1 to 100, got ${version}: omit it`,
    );
  });

  it('accepts a KMS instance, and values that are known only at apply', () => {
    const { id: token } = new TerraformData(new TerraformStack(new App(), 'stack'), 'instance', {
      input: 'x',
    });
    const options = {
      region: 'cn-hangzhou',
      endpoint: 'kst-1.cryptoservice.kms.aliyuncs.com:443',
    };
    const authority = '-----BEGIN CERTIFICATE-----\nMII\n-----END CERTIFICATE-----\n';
    // Hosts and states read the option authority under this name.
    expect(Secret.fromKms('x', { ...options, authority }).reference).toMatchObject({
      ...options,
      certificateAuthority: authority,
    });
    const unknown = { endpoint: token, field: token };
    expect(Secret.fromKms(token, { ...unknown, authority: token }).reference).toMatchObject({
      name: token,
      ...unknown,
      certificateAuthority: token,
    });
  });
});

describe('Secret.derive', () => {
  it('gives each label a value that stays the same in every release', () => {
    const scope = new TerraformStack(new App(), 'stack');
    const seed = Secret.of(new TerraformVariable(scope, 'seed', { default: 'seed' }).stringValue);
    const labels = ['a', 'b', '"${x}\n'];
    new TerraformOutput(scope, 'texts', {
      value: labels.map((label) => seed.derive(label).value),
      sensitive: true,
    });
    const sha256 = (text: string) => createHash('sha256').update(text).digest('hex');
    expect(applied(JSON.parse(Testing.synth(scope, true)) as object)).toEqual(
      labels.map((label) => sha256(`${sha256(label).slice(0, 32)}seed`)),
    );
  });

  it('rejects a token as label, and a secret in KMS or OOS', () => {
    const seed = Secret.generate(new TerraformStack(new App(), 'stack'), 'seed');
    expect(() => seed.derive(seed.value)).toThrow('label must be known at synth');
    expect(() => Secret.fromKms('seed').derive('a')).toThrow('Terraform does not know its value');
  });
});
