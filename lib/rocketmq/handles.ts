import { ITerraformDependable } from 'cdktf';
import { availableAfter } from '../core/terraform/expressions/client-values';
import { endpointAt, IFrontEnd } from '../core/listener';
import { REQUIRED_OBJECT } from '../core/model/options/option-kinds';
import { assertKind, assertOptions, nameOf } from '../core/model/options/options';
import { Login } from '../core/model/secrets/login';
import { RocketMqAclOptions } from './declarations/acl';
import { OPTIONS } from './options.generated';

/** The connection settings and credentials of a gRPC client, under the names that those clients use. */
export interface RocketMqClientProperties {
  /** `address:port` of the proxies, with semicolons. */
  readonly endpoints: string;
  readonly accessKey: string;
  /** A sensitive value. */
  readonly accessSecret: string;
}

/**
 * A declared user.
 *
 * Each broker has its own users. If you delete or disable one by hand, or give it another password or fewer
 * permissions, the next deploy, `repair` or `restart` copies that change to all brokers. Until then a
 * failover can let the user in, so run `mqadmin` with `-c`, not `-b`. A broker that was down gets the change
 * once it has started, and a new broker before it starts. Restoring a backup changes no declared user.
 */
export interface RocketMqUser extends Login {
  /**
   * Returns this user's client settings, for a sensitive output or another resource.
   *
   * A gRPC consumer must wait longer than the proxy. With an `awaitDuration` of 3 s, set `requestTimeout` to
   * at least 5 s.
   * @param front a HAProxy pair, a load balancer or `host:port`. Default: all proxies of the cluster
   * @throws ValidationError when Terraform does not know the password, or `front` has no such listener
   */
  clientProperties(front?: IFrontEnd | string): RocketMqClientProperties;
}

/** A declared consumer group. */
export interface RocketMqConsumerGroup {
  readonly name: string;
}

/** Additional permissions of a consumer. */
export interface RocketMqConsumeOptions {
  /** Consumer groups that it may join. A name may end with the wildcard `*`. */
  readonly groups: readonly (RocketMqConsumerGroup | string)[];
}

/** A declared topic. */
export interface RocketMqTopic {
  readonly name: string;
  /** Lets `user` send to this topic. @throws ValidationError at synth for an undeclared user */
  grantProduce(user: Login | string): void;
  /**
   * Lets `user` receive from this topic, and read offsets. A FIFO topic makes the groups `ordered`.
   * @throws ValidationError as `grantProduce`
   */
  grantConsume(user: Login | string, options: RocketMqConsumeOptions): void;
}

/** Creates the handle of a user of the proxies at `endpoints`. */
export function userHandle(
  login: Login,
  endpoints: readonly string[],
  ready: ITerraformDependable,
): RocketMqUser {
  return {
    ...login,
    clientProperties: (front) => ({
      endpoints: front === undefined ? endpoints.join(';') : endpointAt(`user ${login.name}`, front, 'grpc'),
      accessKey: login.name,
      accessSecret: availableAfter(ready, login.password.value),
    }),
  };
}

/** Creates the handle of topic `name`, which adds permissions through `grant`. */
export function topicHandle(
  name: string,
  grant: (user: Login | string, options: RocketMqAclOptions) => void,
): RocketMqTopic {
  const subject = `topic ${name}`;
  return {
    name,
    grantProduce(user) {
      grant(user, { topics: [name], actions: ['Pub'] });
    },
    grantConsume(user, options) {
      assertKind(subject, 'options', { ...REQUIRED_OBJECT, what: "e.g. { groups: ['billing'] }" }, options);
      assertOptions(subject, options, OPTIONS.RocketMqConsumeOptions);
      const consumerGroups = options.groups.map((group) => nameOf(subject, 'consumer group', group));
      grant(user, { topics: [name], consumerGroups, actions: ['Sub', 'Get'] });
    },
  };
}
