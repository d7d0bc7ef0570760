import { TerraformStack, Testing } from 'cdktf';
import { DockerPlatform, EmailOptions, Monitoring, MonitoringProps, Notify, Secret } from '../../lib';
import { relayConfig } from '../../lib/monitoring/alerting/relay-config';
import { errorOf } from '../error-of';
import { certificateFor } from '../rabbitmq/certificates';

const URL = 'https://example.com/send?key=hidden';
const MAIL = { host: 'smtp.example.com', from: 'alerts@example.com', to: ['ops@example.com'] };

let stack: TerraformStack;
let url: Secret;
beforeEach(() => {
  stack = new TerraformStack(Testing.app(), 'prod');
  url = Secret.fromVariable(stack, 'url');
});

function receiversOf(...notify: readonly Notify[]): readonly object[] {
  const { text } = relayConfig({ notify, language: 'en', stack: 'prod', dashboard: '' }, 'text');
  return (JSON.parse(text) as { receivers: object[] }).receivers;
}

describe('a receiver', () => {
  it.each(['dingTalk', 'feishu', 'weCom', 'slack', 'webhook'] as const)(
    'of %s rejects a URL in plain text, and does not repeat it',
    (kind) => {
      for (const plain of [URL, { value: URL }]) {
        const rejection = errorOf(() => Notify[kind]({ url: plain as never }));
        expect(rejection).toMatch(new RegExp(`Notify.${kind}: url must be a Secret.* got plain text`));
        expect(rejection).not.toContain('hidden');
      }
    },
  );

  it.each(['dingTalk', 'feishu', 'weCom', 'slack', 'webhook'] as const)('of %s takes a CA', (kind) => {
    const { authority } = certificateFor('chat.example.com');
    expect(receiversOf(Notify[kind]({ url, authority }))).toMatchObject([{ authority: authority.trim() }]);
  });

  it('rejects a generated or malformed signing key', () => {
    const secret = Secret.generate(stack, 'key');
    expect(() => Notify.feishu({ url, secret })).toThrow('secret must come from the receiver');
    expect(() => Notify.dingTalk({ url, secret: 'SEC1' as never })).toThrow('secret must be a Secret');
    expect(() => Notify.weCom({ url, secret: url } as never)).toThrow(
      'there is no such option, got "secret"',
    );
  });

  it.each<[object, string]>([
    [{ to: [] }, 'to must name at least one address'],
    [{ to: 'ops@example.com' }, 'to must be a list'],
    [{ to: ['a@example.com\nBcc: b@example.com'] }, 'to must have plain addresses'],
    [{ from: 'Alerts' }, 'from must have plain addresses, got "Alerts"'],
    [{ host: 'smtp.example.com:587' }, 'without a scheme or a port'],
    [{ port: 0 }, 'port must be'],
    [{ tls: true }, 'tls must be'],
    [{ password: 'word' }, 'password must be a Secret'],
    [{ username: 'me' }, 'username needs a password'],
    [{ tls: 'none', password: { value: '${var.word}' } }, "need TLS, got tls 'none'"],
    [{ authority: '/etc/ssl/own.pem' }, 'authority must'],
  ])('of mail rejects %j', (changes, message) => {
    expect(() => Notify.email({ ...MAIL, ...changes })).toThrow(message);
  });

  it.each<[Partial<EmailOptions>, number, string]>([
    [{}, 587, 'starttls'],
    [{ port: 465 }, 465, 'implicit'],
    [{ tls: 'implicit' }, 465, 'implicit'],
    [{ port: 25 }, 25, 'starttls'],
    [{ tls: 'none' }, 25, 'none'],
  ])('of mail with %j uses port %i and %s', (changes, port, tls) => {
    expect(receiversOf(Notify.email({ ...MAIL, ...changes }))).toMatchObject([{ port, tls }]);
  });

  it('is named after its kind, and has placeholders for its secrets', () => {
    expect(
      receiversOf(Notify.dingTalk({ url, secret: url }), Notify.slack({ url }), Notify.dingTalk({ url })),
    ).toEqual([
      {
        ...{ name: 'dingtalk', kind: 'dingtalk' },
        ...{ url: '@@secret-json:dingtalk-url@@', secret: '@@secret-json:dingtalk-secret@@' },
      },
      { name: 'slack', kind: 'slack', url: '@@secret-json:slack-url@@' },
      { name: 'dingtalk-2', kind: 'dingtalk', url: '@@secret-json:dingtalk-2-url@@' },
    ]);
  });

  it('is fetched again by a machine when its URL moves to another KMS secret', () => {
    const [one, other] = ['one', 'other'].map((name) =>
      receiversOf(Notify.slack({ url: Secret.fromKms(name) })),
    );
    expect(one).not.toEqual(other);
  });
});

describe('a Monitoring', () => {
  it.each<[object, string]>([
    [{ notify: [{ dingTalk: URL }] }, 'notify[0] must be a receiver, got an object. Use Notify.dingTalk'],
    [{ notify: [URL] }, 'notify[0] must be a receiver, got a string'],
    [{ notify: URL }, 'notify must be a list'],
    [
      { heartbeat: URL },
      'heartbeat must be a Secret, because anyone who has the URL can post, got plain text',
    ],
    [{ heartbeat: { url: URL } }, 'heartbeat.url must be a Secret'],
    [{ heartbeat: { authority: 'ca.pem' } }, 'heartbeat.url must be a Secret'],
    [{ heartbeat: { url: Secret.fromKms('url'), authority: 'ca.pem' } }, 'heartbeat.authority must'],
  ])('rejects %j', (props: Partial<MonitoringProps>, message) => {
    const platform = new DockerPlatform(stack, 'docker');
    const rejection = errorOf(() => new Monitoring(stack, 'monitoring', { platform, ...props }));
    expect(rejection).toContain(`prod/monitoring: ${message}`);
    expect(rejection).not.toContain('hidden');
  });
});
