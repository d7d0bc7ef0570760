import { App } from 'cdktf';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { EnvironmentStack, parseSettings } from '../../../lib/environments';
import { codeOf, sectionsOf } from '../../docs/repository';
import { errorOf } from '../../error-of';
import { certificateFor } from '../../rabbitmq/certificates';
import { FEWEST } from '../../stacks/fewest-settings';
import { Synthesised, synthesised } from '../../stacks/synthesised';

function built(backup: unknown): Synthesised & { readonly variable?: object } {
  return synthesised(
    new EnvironmentStack(
      new App(),
      'prod',
      parseSettings('prod.yaml', { ...FEWEST, registry: undefined, backup }),
    ),
  );
}

describe('the setting backup', () => {
  it("saves the cluster as the manual's example says", () => {
    const example = codeOf(sectionsOf('docs/environments.md').get('Backups') ?? '').find(
      ({ language }) => language === 'yaml',
    );
    const { resource } = built((parse(example?.text ?? '') as { backup: object }).backup);
    expect(JSON.stringify(resource['alicloud_ram_policy'])).toContain('acme-backups/prod/*');
    expect(Object.keys(resource['alicloud_ecs_auto_snapshot_policy_attachment'] ?? {})).toHaveLength(3);
  });

  it('asks for the secrets of S3, and for a given key', () => {
    const { variable = {} } = built({
      to: { kind: 's3', endpoint: 's3.example.com', bucket: 'acme' },
      givenKey: true,
    });
    expect(Object.keys(variable)).toEqual(
      expect.arrayContaining(['backup_access_key_id', 'backup_key', 'backup_secret_access_key']),
    );
  });

  it('gives the hosts the CA of the S3 service', () => {
    const folder = mkdtempSync(join(tmpdir(), 'brokers-ca-'));
    const [file, { authority }] = [join(folder, 'ca.pem'), certificateFor('s3.example.com')];
    writeFileSync(file, authority);
    const { resource } = built({
      to: { kind: 's3', endpoint: 's3.example.com', bucket: 'acme', authority: file },
    });
    rmSync(folder, { recursive: true });
    expect(JSON.stringify(resource['terraform_data'])).toContain(authority.split('\n')[2]);
  });

  it.each<[object, string]>([
    [
      { to: { kind: 's3', endpoint: 's3.example.com', bucket: 'acme', authority: 'no.pem' } },
      'backup.to.authority',
    ],
    [{}, 'backup.to'],
    [{ to: { kind: 'ftp' } }, 'must name the kind oss, s3 or folder'],
    [{ to: { kind: 'oss', bucket: 'acme' }, keep: 0 }, 'backup.keep'],
    [{ to: { kind: 'oss', bucket: 'acme' }, every: '6 hours' }, 'backup.every'],
  ])('rejects %j', (backup, words) => {
    expect(() => built(backup)).toThrow(words);
  });

  it('rejects a key without repeating it', () => {
    const rejection = errorOf(() => built({ to: { kind: 'oss', bucket: 'acme' }, key: 'open sesame' }));
    expect(rejection).toContain('is a secret');
    expect(rejection).not.toContain('sesame');
  });
});
