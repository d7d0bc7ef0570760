import { gzipSync } from 'node:zlib';
import { isPlain, literalText, plain } from './plain-text';

/** Resources of a synthesised stack by type and by name. */
export type Resources = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

/** Variables by name. */
export type Environment = Readonly<Record<string, string>>;

/** Files by path; those of several services of a host by the name of the service. */
type ShownFiles = Readonly<Record<string, string | Readonly<Record<string, string>>>>;

/**
 * The variables of an agent as Terraform would make them, as far as they are known at synth: a file with an expression in it is left
 * out, and the value of a secret is its expression.
 */
export function evaluatedEnvironment(resources: Resources, environment: Environment): Environment {
  const evaluated = Object.entries(environment).map(([name, value]): [string, string] => {
    if (/^BROKERS_(FILES|OWN)_\d/.test(name)) return [name, packed(filesIn(resources, value))];
    if (/^BROKERS_(OWN_)?SECRETS_/.test(name)) return [name, base64(expressionsIn(value))];
    if (name !== 'BROKERS_SCRIPTS') return [name, plain(value)];
    const literal = /^\$\{base64gzip\((".*")\)\}$/s.exec(value)?.[1] ?? '';
    return [name, packed(JSON.parse(literalText(literal)))];
  });
  return Object.fromEntries(evaluated);
}

/** The texts of the resource that `expression` names, with those that it has itself. */
function filesIn(resources: Resources, expression: string): Readonly<Record<string, string>> {
  const [, name = '', service] =
    /\bterraform_data\.([\w-]+)\.triggers_replace\.files\b(?:\["([^"]+)"\])?/.exec(expression) ?? [];
  const data = resources['terraform_data']?.[name] as
    | { readonly triggers_replace: { readonly files: ShownFiles } }
    | undefined;
  if (data === undefined) throw new Error(`there are no files in ${expression.slice(0, 200)}`);
  const { files } = data.triggers_replace;
  const shown = service === undefined ? files : (files[service] ?? {});
  const literals = [...expression.matchAll(/("(?:[^"\\]|\\.)*") = ("(?:[^"\\]|\\.)*")/gs)];
  return Object.fromEntries([
    ...Object.entries(shown).flatMap(([path, text]: [string, unknown]) =>
      typeof text === 'string' && isPlain(text) ? [[path, plain(text)]] : [],
    ),
    ...literals.map(([, path = '""', text = '""']) => [literalText(path), literalText(text)]),
  ]) as Record<string, string>;
}

/** Expressions of the secrets in `${…jsonencode({"name" = expression})…}`. */
function expressionsIn(text: string): Readonly<Record<string, string>> {
  const values = [...text.matchAll(/"([^"]+)" = (sensitive\((?:[^()]|\([^()]*\))*\))/g)];
  return Object.fromEntries(values.map(([, name = '', expression = '']) => [name, expression]));
}

function packed(value: unknown): string {
  return gzipSync(JSON.stringify(value)).toString('base64');
}

function base64(value: unknown): string {
  return Buffer.from(JSON.stringify(value)).toString('base64');
}
