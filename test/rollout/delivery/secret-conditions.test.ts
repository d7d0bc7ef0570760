import { App, TerraformStack } from 'cdktf';
import { Images } from '../../../lib/core/images';
import { NamedSecret } from '../../../lib/core/model/secrets/secret';
import { PASSWORD_FORM, PRIVATE_KEY_FORM, SecretForm } from '../../../lib/core/model/secrets/secret-form';
import { Secret } from '../../../lib/core/secret';
import { TerraformData } from '../../../lib/core/terraform/blocks/terraform-data';
import { DockerPlatform } from '../../../lib/docker/docker-platform';
import { HaproxyListener } from '../../../lib/proxy/haproxy-listener';
import { HaproxyPair } from '../../../lib/proxy/haproxy-pair';
import { RabbitMqCluster } from '../../../lib/rabbitmq/cluster';
import { COOKIE_FORM } from '../../../lib/rabbitmq/service/cluster-files';
import { RabbitMqVersion } from '../../../lib/rabbitmq/versions/version';
import { RocketMqCluster } from '../../../lib/rocketmq/cluster';
import { INNER_PASSWORD_FORM } from '../../../lib/rocketmq/config/broker-conf';
import { SecretConditions } from '../../../lib/rollout/delivery/secrets';
import { platformIn } from '../../alicloud/ecs-fixture';
import { resourcesOf } from '../../alicloud/synthesis';
import { TerraformFolder } from '../../core/terraform/folder';
import { withoutProviders } from '../../core/terraform/guards/guarded-stack';
import { errorOf } from '../../error-of';
import { certificateFor } from '../../rabbitmq/certificates';

interface Synthesised {
  readonly variable?: Record<string, { default?: string }>;
  readonly locals?: object;
  readonly resource: { readonly terraform_data: Record<string, object> };
}

interface Lifecycle {
  readonly precondition?: readonly { readonly error_message: string }[];
}

function synthesised(secretsIn: (stack: TerraformStack) => readonly NamedSecret[]): Synthesised {
  const stack = new TerraformStack(new App(), 'stack');
  const checked = new TerraformData(stack, 'checked', {});
  const secrets = secretsIn(stack);
  new SecretConditions(stack, 'conditions', checked, () => secrets);
  return withoutProviders(stack);
}

/** Returns the variable names of those `values` that a plan rejects. */
function rejected(form: SecretForm | undefined, values: Readonly<Record<string, string>>): string {
  const configuration = synthesised((stack) =>
    Object.keys(values).map((name) => ({
      name,
      secret: Secret.fromVariable(stack, name),
      ...(form === undefined ? {} : { form }),
    })),
  );
  for (const [name, variable] of Object.entries(configuration.variable ?? {}))
    Object.assign(variable, { default: values[name], validation: [] });
  const folder = new TerraformFolder();
  try {
    folder.write(configuration);
    return errorOf(() => folder.plan()).replace(/\s+/g, ' ');
  } finally {
    folder.remove();
  }
}

const SIZE = 'must have at most 100 kB, and';

function namesIn(message: string): readonly string[] {
  return [...message.matchAll(/Secret (\S+) must/g)].map(([, name = '']) => name).sort();
}

/** Returns the secrets that the last step of each group checks, with their error messages. */
function checkedIn(build: (stack: TerraformStack) => void): readonly string[] {
  return Object.entries(resourcesOf(build)).flatMap(([id, { lifecycle }]) =>
    ((lifecycle as Lifecycle | undefined)?.precondition ?? []).flatMap(({ error_message: message }) =>
      message.startsWith('Secret') ? [`${id}: ${message}`] : [],
    ),
  );
}

describe('the secrets of a stack', () => {
  it('are checked before their group is changed, by the rules of its software', () => {
    const checked = checkedIn((stack) => {
      const images = Images.onEngine({ rabbitmq: 'a', proxy: 'b', rocketmq: 'c' });
      const platform = new DockerPlatform(stack, 'docker', { subnet: '172.29.0.0/24', images });
      const given = (id: string): Secret => Secret.fromVariable(stack, id);
      const cluster = new RabbitMqCluster(stack, 'rabbitmq', {
        ...{ platform, hosts: 3, version: RabbitMqVersion.V4_3, innerPassword: given('cookie') },
        administrator: { password: given('administrator') },
      });
      cluster.addUser('shop', { password: given('shop') });
      const listeners = [HaproxyListener.amqp(cluster)];
      new HaproxyPair(stack, 'proxy', { platform, listeners, statistics: { password: given('statistics') } });
      new RocketMqCluster(stack, 'mq', {
        platform,
        innerPassword: given('inner'),
        tls: { certificate: certificateFor('mq').certificate, key: given('key') },
      });
    });
    const after = 'give it another value.';
    expect(checked).toEqual([
      `terraform_data.docker/rabbitmq/first-deploy: Secret erlang-cookie ${SIZE} ${COOKIE_FORM.rule}: ${after}`,
      `terraform_data.docker/rabbitmq/first-deploy: Secret administrator-password ${SIZE} ${PASSWORD_FORM.rule}: ${after}`,
      `terraform_data.docker/rabbitmq/first-deploy: Secret user-shop ${SIZE} ${PASSWORD_FORM.rule}: ${after}`,
      `terraform_data.docker/proxy/first-deploy: Secret statistics-password ${SIZE} ${PASSWORD_FORM.rule}: ${after}`,
      `terraform_data.docker/mq/first-deploy: Secret inner-password ${SIZE} ${INNER_PASSWORD_FORM.rule}: ${after}`,
      `terraform_data.docker/mq/first-deploy: Secret proxy-tls-key ${SIZE} ${PRIVATE_KEY_FORM.rule}: ${after}`,
    ]);
  });

  it.each([true, false])('are checked on Alibaba Cloud too, with a roll-out: %s', (rollOut) => {
    const checked = checkedIn((stack) => {
      const platform = platformIn(stack, { rollOut });
      const erlangCookie = Secret.fromVariable(stack, 'cookie');
      const version = RabbitMqVersion.V4_3;
      new RabbitMqCluster(stack, 'rabbitmq', { platform, hosts: 3, version, innerPassword: erlangCookie });
    });
    expect(checked).toEqual([
      `terraform_data.ecs/rabbitmq/${rollOut ? 'roll-out/first-deploy' : 'members'}: Secret erlang-cookie ${SIZE} ${COOKIE_FORM.rule}: give it another value.`,
    ]);
  });
});

describe('values of secrets in a plan', () => {
  it.each<[string, SecretForm | undefined, Record<string, string>, Record<string, string>]>([
    [
      'passwords',
      undefined,
      { text: 'ключ "a"\\b ${x} %{y}', inside: 'a\nb\t', spaces: ' a ', long: 'x'.repeat(3000) },
      { empty: '', blank: '  ', newline: 'hunter2\n', newlines: 'hunter2 \n\n', crlf: 'hunter2\r' },
    ],
    [
      'Erlang cookies',
      COOKIE_FORM,
      { hex: 'c0ffee', odd: '"\\ ~', newline: 'from-a-file\n', long: 'x'.repeat(255) },
      { empty: '', cyrillic: 'hunter2ключ', tab: 'hunter2\t', longer: 'x'.repeat(256) },
    ],
    [
      'passwords of the servers of RocketMQ',
      INNER_PASSWORD_FORM,
      { text: " it's #1 [ok] " },
      { quote: 'hunter2"', backslash: 'hunter2\\', umlaut: 'hunter2ü', line: 'a\nb', blank: ' ', empty: '' },
    ],
    [
      'private keys',
      PRIVATE_KEY_FORM,
      { key: '-----BEGIN PRIVATE KEY-----\nMIGH\n-----END PRIVATE KEY-----\n' },
      { certificate: '-----BEGIN CERTIFICATE-----\n', encrypted: '-----BEGIN ENCRYPTED PRIVATE KEY-----\n' },
    ],
  ])('of %s are rejected if their software cannot use them, and not printed', (_, form, good, bad) => {
    const message = rejected(form, { ...good, ...bad });
    expect(namesIn(message)).toEqual(Object.keys(bad).sort());
    expect(message).toContain(`${(form ?? PASSWORD_FORM).rule}: give it another value.`);
    expect(message).not.toContain('hunter2');
  });

  it('are not printed even if their source is not marked sensitive', () => {
    const folder = new TerraformFolder();
    try {
      const configuration = synthesised((stack) => {
        const other = new TerraformData(stack, 'other', { triggersReplace: 'hunter2\n' });
        return [{ name: 'password', secret: Secret.of(other.triggersReplace) }];
      });
      folder.write(configuration);
      const message = errorOf(() => {
        folder.apply();
      });
      expect(namesIn(message)).toEqual(['password']);
      expect(message).not.toContain('hunter2');
    } finally {
      folder.remove();
    }
  });

  it('need no check if they were generated, or if a machine fetches them', () => {
    const { locals, resource } = synthesised((stack) => [
      { name: 'generated', secret: Secret.generate(stack, 'generated') },
      { name: 'fetched', secret: Secret.fromKms('fetched') },
    ]);
    // Every stack has that one, which stands for its runner.
    expect([Object.keys(locals ?? {}), resource.terraform_data['checked']]).toEqual([['brokers-plan'], {}]);
  });
});
