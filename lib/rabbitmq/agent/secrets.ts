import { secretPlaceholder } from '../../core/model/secret';
import { DefinitionsDocument } from '../config/definitions';
import { DeclarationsRequest } from './request';

/** Fills in all placeholders in one pass, so that a value stays as it is even if it looks like one. */
export function fillInSecrets({ definitions, secrets }: DeclarationsRequest): DefinitionsDocument {
  const values = new Map(
    secrets.flatMap(({ name, value }) => [
      [secretPlaceholder(name, 'json'), insideOfJson(value)],
      [secretPlaceholder(name, 'uri'), encodeURIComponent(value)],
    ]),
  );
  const text = definitions.replace(
    /@@secret-(?:json|uri):[a-z0-9-]+@@/g,
    (found) => values.get(found) ?? found,
  );
  return JSON.parse(text) as DefinitionsDocument;
}

/** Hides the secrets in a broker's reason, which may quote what it rejects. */
export function maskSecrets(
  message: string,
  { password = '', secrets }: DeclarationsRequest & { readonly password?: string },
): string {
  return [password, ...secrets.map(({ value }) => value)]
    .flatMap((value) => [value, insideOfJson(value), encodeURIComponent(value)])
    .filter((form) => form !== '')
    .sort((one, other) => other.length - one.length)
    .reduce((text, form) => text.replaceAll(form, '***'), message);
}

function insideOfJson(value: string): string {
  return JSON.stringify(value).slice(1, -1);
}
