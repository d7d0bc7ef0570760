import { execFileSync } from 'node:child_process';
import { ClientFormat, ClientTemplates } from '../../../lib/core/model/product/operator';
import { clientTexts } from '../../../lib/kafka/client-properties';
import { writeAmqpOutput } from '../../../lib/rabbitmq/commands';
import { credentialsText } from '../../../lib/rollout/operator/connect/connect';
import { drillReport } from '../../../lib/rollout/operator/drill-report';
import { withoutSecrets } from '../../../lib/rollout/operator/support';

const PASSWORD = `p@ss "w\\ö' $(id) {user}`;

function login(texts: ClientTemplates, format: ClientFormat, password = PASSWORD): string {
  const users = [{ name: 'app', service: '', secret: '', vhost: '/' }];
  const operator = { texts, users, endpoints: ['a:1', 'b:1'], separator: ',', hasUnknownFront: false };
  return credentialsText(operator, { command: 'connect', user: 'app', format }, password);
}

describe('credentials escape the password', () => {
  it('in a URI', () => {
    const { password, host, pathname, search } = new URL(login(writeAmqpOutput(false).texts, 'uri'));
    expect([decodeURIComponent(password), host, pathname + search]).toEqual([PASSWORD, 'a:1', '/%2F']);
  });

  it('for Spring, which would resolve a placeholder', () => {
    expect(login(writeAmqpOutput(true).texts, 'spring', '${a:b}').split('\n')).toEqual(
      expect.arrayContaining([
        'spring.rabbitmq.addresses=a:1,b:1',
        'spring.rabbitmq.password=$${cdktf-brokers.empty:}{a:b}',
        'spring.rabbitmq.ssl.enabled=true',
        'spring.rabbitmq.publisher-confirm-type=correlated',
      ]),
    );
  });

  it('for a shell', () => {
    const script = `${login(clientTexts('SASL_SSL'), 'env')}\nprintf %s "$KAFKA_BOOTSTRAP_SERVERS $KAFKA_PASSWORD"`;
    expect(execFileSync('sh', ['-c', script], { encoding: 'utf8' })).toBe(`a:1,b:1 ${PASSWORD}`);
  });

  it('in a JAAS line within Java properties', () => {
    expect(login(clientTexts('SASL_SSL'), 'java')).toContain(
      `password="p@ss \\\\"w\\\\\\\\\\u00f6' $(id) {user}";`,
    );
  });
});

describe('a drill', () => {
  const report = (confirmed: number, kinds: readonly string[], read: string) =>
    drillReport({ confirmed, waitMilliseconds: 1200, kinds, read: read.replaceAll(' ', '\n') });

  it('counts what is missing and what came twice, and no message that was never confirmed', () => {
    expect(report(5, [], 'd1-1 d1-2 d1-2 d1-5 d1-6 ')).toEqual({
      text: '5 confirmed, 2 lost, 1 duplicate, longest wait 1.2 s',
      hasFailed: true,
    });
  });

  it('counts each kind of message that waits in the broker, also one of which nothing came back', () => {
    expect(
      report(2, ['delayed', 'unacknowledged'], 'd1-1 d1-2 d1-2:delayed d1-1:delayed d1-1:delayed'),
    ).toEqual({
      text: [
        '6 confirmed, 2 lost, 1 duplicate, longest wait 1.2 s',
        '  plain: 2 confirmed, 0 lost, 0 duplicates',
        '  delayed: 2 confirmed, 0 lost, 1 duplicate',
        '  unacknowledged: 2 confirmed, 2 lost, 0 duplicates',
      ].join('\n'),
      hasFailed: true,
    });
  });

  it('fails for a message that should not have been delivered', () => {
    expect(report(1, [], 'd1-1').hasFailed).toBe(false);
    expect(report(1, [], 'd1-1 d1-1:aborted')).toMatchObject({
      text: expect.stringContaining('aborted: 1 delivered') as string,
      hasFailed: true,
    });
  });
});

it('a support archive has no secret in any form', () => {
  const forms = [
    PASSWORD,
    encodeURIComponent(PASSWORD),
    JSON.stringify(PASSWORD),
    'a1'.repeat(32),
    'amqp://u:other@h',
  ];
  expect(withoutSecrets(forms.join(' '), [PASSWORD, ''])).toBe('*** *** "***" *** amqp://u:***@h');
});
