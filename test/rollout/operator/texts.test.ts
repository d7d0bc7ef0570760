import { execFileSync } from 'node:child_process';
import { clientTexts } from '../../../lib/kafka/client-properties';
import { amqpTexts } from '../../../lib/rabbitmq/commands';
import { ClientFormat, ClientTexts } from '../../../lib/core/model/operator';
import { loginText } from '../../../lib/rollout/operator/connect';
import { tallyOf } from '../../../lib/rollout/operator/drill';
import { withoutSecrets } from '../../../lib/rollout/operator/support';

const PASSWORD = `p@ss "w\\ö' $(id) {user}`;

function login(texts: ClientTexts, format: ClientFormat): string {
  const users = [{ name: 'app', service: '', secret: '', vhost: '/' }];
  const operator = { texts, users, endpoints: ['a:1', 'b:1'], separator: ',', hasUnknownFront: false };
  return loginText(operator, { command: 'connect', user: 'app', format }, PASSWORD);
}

describe('a login keeps its password as text', () => {
  it('in a URI', () => {
    const { password, host, pathname } = new URL(login(amqpTexts(false, 60), 'uri'));
    expect([decodeURIComponent(password), host, pathname]).toEqual([PASSWORD, 'a:1', '/%2F']);
  });

  it('for a shell', () => {
    const script = `${login(clientTexts('SASL_SSL'), 'env')}\nprintf %s "$KAFKA_BOOTSTRAP_SERVERS $KAFKA_PASSWORD"`;
    expect(execFileSync('sh', ['-c', script], { encoding: 'utf8' })).toBe(`a:1,b:1 ${PASSWORD}`);
  });

  it("within a login line within Java's properties", () => {
    expect(login(clientTexts('SASL_SSL'), 'java')).toContain(
      `password="p@ss \\\\"w\\\\\\\\\\u00f6' $(id) {user}";`,
    );
  });
});

it('a drill counts what is missing and what came twice, and no message that was never confirmed', () => {
  expect(tallyOf(5, 'd1-1\nd1-2\nd1-2\nd1-5\nd1-6\n')).toEqual({ lost: 2, duplicates: 1 });
});

it('an archive for support has no secret in any form', () => {
  const forms = [
    PASSWORD,
    encodeURIComponent(PASSWORD),
    JSON.stringify(PASSWORD),
    'a1'.repeat(32),
    'amqp://u:other@h',
  ];
  expect(withoutSecrets(forms.join(' '), [PASSWORD, ''])).toBe('*** *** "***" *** amqp://u:***@h');
});
