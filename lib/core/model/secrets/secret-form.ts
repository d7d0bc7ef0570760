/** The values of a secret that its software accepts. */
export interface SecretForm {
  /** Regular expression of a whole value, as Terraform and Python read it. */
  readonly pattern: string;
  /** Ends a sentence about the secret, e.g. `must be a private key in PEM`. Never quotes the value. */
  readonly rule: string;
}

/** The default format. Clients would need a trailing line break, and a file with CRLF leaves a CR. */
export const PASSWORD_FORM: SecretForm = {
  pattern: String.raw`[^\r]*\S[^\r\n]*`,
  rule: 'must not be empty, contain a carriage return or end with a line break',
};

/** Form of a secret that its software parses itself. */
export const NOT_EMPTY: SecretForm = { pattern: String.raw`[\s\S]+`, rule: 'must not be empty' };

/** Form of the private key of a server's certificate. */
export const PRIVATE_KEY_FORM: SecretForm = {
  pattern: String.raw`[\s\S]*-----BEGIN (?:RSA |EC |DSA )?PRIVATE KEY-----[\s\S]*`,
  rule: 'must be a private key in PEM, without a passphrase',
};
