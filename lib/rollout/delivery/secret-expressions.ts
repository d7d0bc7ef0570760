import { Fn, Token } from 'cdktf';
import { NamedSecret } from '../../core/model/secret';

/**
 * Terraform expressions of secrets, each made once: a function call of cdktf keeps the stack that it was made in, which is
 * deep in the middle of a synth.
 */
export class SecretExpressions {
  private readonly made = new Map<string, string>();

  /**
   * Values by name. The mark of secrecy is taken away, since Terraform shows nothing of what a provisioner prints that gets such a
   * value; it shows no environment, and keeps none.
   */
  public packed(secrets: readonly NamedSecret[]): string {
    const values = secrets.map(({ name, secret }) => [name, secret.value]);
    return this.once('packed', values, () => {
      const json: unknown = Fn.jsonencode(Object.fromEntries(values));
      return Token.asString(Fn.nonsensitive(Fn.sensitive(Fn.base64encode(Token.asString(json)))));
    });
  }

  /** Differs whenever a value does; no diff shows it. */
  public digest(secrets: readonly NamedSecret[]): string {
    const values = secrets.map(({ secret }) => secret.value);
    return this.once('digest', values, () => Token.asString(Fn.sensitive(Fn.sha256(Fn.join('\n', values)))));
  }

  private once(kind: string, values: readonly unknown[], make: () => string): string {
    const key = JSON.stringify([kind, values]);
    const expression = this.made.get(key) ?? make();
    this.made.set(key, expression);
    return expression;
  }
}
