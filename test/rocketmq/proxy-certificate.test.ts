import { Fn } from 'cdktf';
import { Secret } from '../../lib/core/secret';
import { ISecret } from '../../lib/core/model/secret';
import { RocketMqTls } from '../../lib/rocketmq/cluster-props';
import { problemsOf } from '../docs/compiler';
import { Authority } from '../certificates/authority';
import { certificateFor } from '../rabbitmq/certificates';
import { refusalOf } from '../refusal';
import { clusterOf, fileOf, warningsOf } from './cluster-fixture';

it('a new version of a fetched pair gets new names, so that machines fetch it', () => {
  const namesOf = (versionId: string): readonly string[] => {
    const tls = {
      certificate: Secret.fromKms('certificate', { versionId }),
      key: Secret.fromKms('key', { versionId }),
    };
    return fileOf(clusterOf({ tls }), 'proxy', 'tls.pem')?.match(/(?<=:)proxy-tls-[\w-]+/g) ?? [];
  };
  expect(new Set(['1', '2'].flatMap(namesOf)).size).toBe(4);
});

describe('a pair that a synth can read', () => {
  const { certificate, key } = certificateFor('mq.example.com');
  const made = (tls: Partial<RocketMqTls<string | ISecret>>) =>
    clusterOf({ tls: { certificate, key, ...tls } });

  it('tells the proxies serverName, if there is one', () => {
    expect(fileOf(made({ serverName: 'mq.example.com' }), 'proxy', 'tls.name')).toBe('mq.example.com\n');
    expect(fileOf(made({}), 'proxy', 'tls.name')).toBeUndefined();
  });

  it.each<[Partial<RocketMqTls<string | ISecret>>, string]>([
    [{ serverName: 'other.example.com' }, 'must name other.example.com, got DNS:mq.example.com'],
    [{ serverName: 'mq.example.com:8081' }, 'tls.serverName must be a DNS name or IPv4 address'],
    [{ key: certificateFor('other').key }, 'tls.key must belong to the first certificate'],
  ])('is refused when it is wrong (%#)', (wrong, message) => {
    expect(refusalOf(() => made(wrong))).toContain(message);
  });

  it('may come from an editor on Windows', () => {
    expect(warningsOf(made({ certificate: `\uFEFF${certificate.replaceAll('\n', '\r\n')}` }))).toEqual([]);
  });

  it('gets warnings for what an earlier release took: an expiry, and a key in the certificate', () => {
    const authority = new Authority('own');
    const old = authority.issue('mq', 'DNS:mq', [2020, 2021]);
    authority.remove();
    const cluster = made({ certificate: old.cert + old.key, key: Secret.of(Fn.file('key.pem')) });
    expect(warningsOf(cluster)).toEqual([
      expect.stringContaining('tls.certificate expired on'),
      expect.stringContaining('tls.certificate contains a private key'),
    ]);
  });
});

describe('the types of a released program', () => {
  it('have the certificate as a text, while a cluster takes a secret too', () => {
    const text = `
      import * as b from 'cdktf-brokers';
      import { Construct } from 'constructs';

      export const textOf = (tls: b.RocketMqTls): string => tls.certificate;
      export const tlsOf = (props: b.RocketMqClusterProps): b.RocketMqTls | undefined => props.tls;
      export const make = (scope: Construct, props: b.RocketMqClusterProps, key: b.ISecret) => [
        new b.RocketMqCluster(scope, 'text', props),
        new b.RocketMqCluster(scope, 'secret', { ...props, tls: { certificate: key, key } }),
      ];`;
    expect(problemsOf(text)).toEqual([]);
  });
});
