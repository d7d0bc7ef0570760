import {
  Fn,
  ITerraformDependable,
  Lazy,
  TerraformElement,
  TerraformLocal,
  TerraformStack,
  Token,
} from 'cdktf';
import { Login } from '../../model/secrets/login';

const ORDER_ID = 'before-clients';

/**
 * Makes each resource that uses `value` wait for `step`. The value stays known while a plan replaces `step`.
 * The reference is in a local value: with a direct one, Terraform would defer a data source to the apply.
 */
export function availableAfter(step: ITerraformDependable, value: string): string {
  if (!TerraformElement.isTerraformElement(step)) return value;
  const order =
    (step.node.tryFindChild(ORDER_ID) as TerraformLocal | undefined) ??
    new TerraformLocal(step, ORDER_ID, ['', step.fqn]);
  const emptyText = Lazy.stringValue({
    produce: ({ scope }) => {
      const stack = TerraformStack.of(scope);
      if (stack === step.cdktfStack) return Token.asString(Fn.lookupNested(order.expression, [0]));
      stack.addDependency(step.cdktfStack);
      return '';
    },
  });
  return `${value}${emptyText}`;
}

/** Marks a string as sensitive, so that no plan shows it. */
export function sensitive(text: string): string {
  return Token.asString(Fn.sensitive(text));
}

/** Encodes an expression for a URI. Terraform's `urlencode` writes a space as `+`, which clients keep. */
export function uriEncoded(expression: string): string {
  return Fn.replace(Fn.urlencode(expression), '+', '%20');
}

/** Builds the JAAS line with which a Java client authenticates using the class `module`. */
export function jaasLogin(module: string, { name, password }: Login): string {
  // Base64 keeps quotes and backslashes out of the expression.
  const literal = (text: string): string => Fn.base64decode(Buffer.from(text).toString('base64'));
  const escapeCharacter = (text: string, sign: string): string =>
    Fn.replace(text, literal(sign), literal(`\\${sign}`));
  const quotable = escapeCharacter(escapeCharacter(password.value, '\\'), '"');
  return `${module} required username="${name}" password="${quotable}";`;
}
