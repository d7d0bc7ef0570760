import { CERTIFICATE_FORM } from './certificate';
import { ISecret, NamedSecret, secretPlaceholder } from './secret';
import { PRIVATE_KEY_FORM, SecretForm } from './secret-form';
import { renewableName } from './secret-name';

/** Holds the text of a file with a key and its certificate, and the secrets that a host puts into it. */
export interface PemFile {
  readonly text: string;
  readonly secrets: readonly NamedSecret[];
}

/** Joins a key and its certificate in one file, the key first. */
export function pemFileOf(pair: { readonly certificate: string | ISecret; readonly key: ISecret }): PemFile {
  const { certificate, key } = pair;
  const parts = [
    renewable('tls-key', key, PRIVATE_KEY_FORM),
    typeof certificate === 'string'
      ? certificate
      : renewable('tls-certificate', certificate, CERTIFICATE_FORM),
  ];
  const lines = parts.map(
    (part) => `${typeof part === 'string' ? part : secretPlaceholder(part.name, 'raw')}\n`,
  );
  return { text: lines.join(''), secrets: parts.filter((part) => typeof part !== 'string') };
}

function renewable(name: string, secret: ISecret, form: SecretForm): NamedSecret {
  return { name: renewableName(name, secret), secret, form };
}
