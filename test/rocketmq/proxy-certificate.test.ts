import { Fn } from 'cdktf';
import { ServiceSpec } from '../../lib/core/model/hosts/service';
import { Secret } from '../../lib/core/secret';
import { EFFECTS, effectOfFile } from '../../lib/rollout/delivery/effects';
import { RocketMqCluster } from '../../lib/rocketmq/cluster';
import { RocketMqTls } from '../../lib/rocketmq/cluster-props';
import { withCertificate } from '../../lib/rocketmq/proxy-certificate';
import { Authority } from '../command/certificates/authority';
import { errorOf } from '../error-of';
import { certificateFor } from '../rabbitmq/certificates';
import { clusterOf, deliveredTo, fileOf, warningsOf } from './cluster-fixture';

it('a new version of a fetched certificate gets new names, so that machines fetch it', () => {
  const namesOf = (versionId: string): readonly string[] => {
    const tls = {
      certificate: Secret.fromKms('certificate', { versionId }),
      key: Secret.fromKms('key', { versionId }),
    };
    const proxy = { ports: [], files: [], scripts: [], secrets: [], volumes: [] } as unknown as ServiceSpec;
    return withCertificate(proxy, '10.0.0.1', tls).secrets.map(({ name }) => name);
  };
  expect(new Set(['1', '2'].flatMap(namesOf)).size).toBe(4);
});

it('a proxy may restart when TLS is added, but not for a renewal', () => {
  const { certificate, key } = certificateFor('proxy');
  const plain = { ports: [], files: [], scripts: [], secrets: [], volumes: [] } as unknown as ServiceSpec;
  const proxy = withCertificate(plain, '10.0.0.1', { certificate, key });
  expect(proxy.operations.restartCause).toEqual(['/opt/brokers/bin/rocketmq-node', 'restart-cause']);
  expect(proxy.files.map((file) => [file.path, effectOfFile(proxy, file)])).toEqual([
    ['/etc/brokers/plain-ports', EFFECTS.noRestart],
    ['/etc/rocketmq/tls.pem', EFFECTS.noRestart],
    ['/etc/brokers/certificates', EFFECTS.serverDecides],
  ]);
});

describe('a certificate and key that synth can read', () => {
  const { certificate, key } = certificateFor('mq.example.com');
  const made = (tls: Partial<RocketMqTls>) => clusterOf({ tls: { certificate, key, ...tls } });

  it('passes serverName to the proxies, if there is one', () => {
    const listOf = (cluster: RocketMqCluster) => deliveredTo(cluster, 'proxy', '/etc/brokers/certificates');
    expect(listOf(made({ serverName: 'mq.example.com' }))).toContain('|mq.example.com|');
    expect(listOf(made({}))).not.toContain('mq.example.com');
  });

  it.each<[Partial<RocketMqTls>, string]>([
    [{ serverName: 'other.example.com' }, 'must name other.example.com, got DNS:mq.example.com'],
    [{ serverName: 'mq.example.com:8081' }, 'tls.serverName must be one name or address'],
    [
      { certificate: `${certificate}-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n` },
      'tls.certificate must not contain a private key',
    ],
    [{ key: certificateFor('other').key }, 'tls.key must belong to the first certificate'],
  ])('is rejected when it is wrong (%#)', (wrong, message) => {
    expect(errorOf(() => made(wrong))).toContain(message);
  });

  it('may come from an editor on Windows', () => {
    expect(warningsOf(made({ certificate: `\uFEFF${certificate.replaceAll('\n', '\r\n')}` }))).toEqual([]);
  });

  it('may be expired, with a warning', () => {
    const authority = new Authority('own');
    const old = authority.issue('mq', 'DNS:mq', [2020, 2021]);
    authority.remove();
    const cluster = made({ certificate: old.cert, key: Secret.of(Fn.file('key.pem')) });
    expect(warningsOf(cluster)).toEqual([expect.stringContaining('tls.certificate expired on')]);
    expect(fileOf(cluster, 'proxy', 'tls.pem')).toBe(`${old.cert.trim()}\n@@secret-key:proxy-tls-key@@\n`);
  });
});
