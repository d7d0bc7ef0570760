import { configurationProblems } from './rules';
import { writtenValue } from './written-value';

type Resources = Readonly<Record<string, Readonly<Record<string, Readonly<Record<string, unknown>>>>>>;

/**
 * Checks each resource of Alibaba Cloud in a synthesised stack (the parsed `cdk.tf.json`) against the values
 * that the provider and the cloud accept. Returns a sentence for each value they would reject. Expressions
 * are always accepted.
 */
export function checkValues(synthesised: object): string[] {
  const { resource = {} } = synthesised as { readonly resource?: Resources };
  return Object.entries(resource).flatMap(([type, all]) =>
    Object.entries(all).flatMap(([name, content]) =>
      configurationProblems(type, writtenValue(content)).map(({ summary }) => `${type}.${name}: ${summary}`),
    ),
  );
}
