import { ValidationError } from '../../core/model/errors';
import { assertOptions } from '../../core/model/options/options';
import { ISecret } from '../../core/model/secrets/secret';
import { formatQuotedNames } from '../declarations/declared-items';
import { DEFAULT_VHOST, resolveVhost } from '../declarations/vhost';
import { OPTIONS } from '../options.generated';
import { connectionUri, ConnectionUriOptions, IAmqpFrontEnd } from './connection-uri';
import { Handle } from './handle';

/** A declared user. */
export class User extends Handle {
  public readonly kind = 'user';

  /**
   * The given or generated password.
   * @throws ValidationError for a passwordless user, and for one that was imported with a hash
   */
  public get password(): ISecret {
    const { users } = this.owner.definitions();
    const password = users.password(this.name);
    if (password !== undefined) return password;
    throw new ValidationError(
      this.subject,
      users.isPasswordless(this.name)
        ? 'has no password: it logs in with a certificate'
        : 'only the hash of its password is known: its clients keep the password that they have',
    );
  }

  /**
   * Returns the URI that this user connects with, as a sensitive value for an output or another resource:
   * `amqp://user:password@host:5672/vhost`. A passwordless user gets `auth_mechanism=external`.
   * @param front a HAProxy pair, a load balancer or `host:port`. Default: the first broker
   * @throws ValidationError when Terraform does not know the password, as with KMS, OOS or an imported hash,
   *   or `front` does not have the listener
   * @throws ValidationError for a passwordless user whose certificate the brokers would not see
   * @throws ValidationError at synth when the user has no permissions in the vhost, or the vhost is ambiguous
   */
  public connectionUri(front?: IAmqpFrontEnd | string, options: ConnectionUriOptions = {}): string {
    assertOptions(this.subject, options, OPTIONS.ConnectionUriOptions);
    const passwordless = this.owner.definitions().users.isPasswordless(this.name);
    const wanted = options.vhost === undefined ? undefined : resolveVhost(this.subject, options.vhost);
    return connectionUri(this.subject, {
      brokers: this.owner.brokers,
      declared: this.owner.declared(),
      front,
      options,
      login: passwordless ? undefined : { user: this.name, password: this.password },
      vhost: () => this.chooseVhost(wanted),
    });
  }

  private chooseVhost(wanted: string | undefined): string {
    const vhosts = this.owner.definitions().users.vhostsOf(this.name);
    if (wanted === undefined && vhosts.length > 1) {
      throw new ValidationError(
        this.subject,
        `connectionUri needs one vhost, got permissions in ${formatQuotedNames(vhosts)}: choose one with the option vhost`,
      );
    }
    const vhost = wanted ?? vhosts[0] ?? DEFAULT_VHOST;
    if (vhosts.includes(vhost)) return vhost;
    throw new ValidationError(
      this.subject,
      `connectionUri needs permissions in vhost "${vhost}", got none: call grantConsume or grantProduce, or give permissions`,
    );
  }
}
