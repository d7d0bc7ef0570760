/** Which values of a secret its software takes. */
export interface SecretForm {
  /** Regular expression of a whole value, as Terraform and Python read it. */
  readonly pattern: string;
  /** Ends a sentence on the secret, e.g. `must be a private key in PEM`. Quotes nothing. */
  readonly rule: string;
}

/** That of a secret that names none. Clients would have to send a line break at the end as well, and scripts lose it. */
export const PASSWORD_FORM: SecretForm = {
  pattern: String.raw`[\s\S]*\S[^\n]*`,
  rule: 'must not be empty or end with a line break',
};

/** For what is read in its own way. */
export const NOT_EMPTY: SecretForm = { pattern: String.raw`[\s\S]+`, rule: 'must not be empty' };

/** Form of the private key of a server's certificate. */
export const PRIVATE_KEY_FORM: SecretForm = {
  pattern: String.raw`[\s\S]*-----BEGIN (?:RSA |EC |DSA )?PRIVATE KEY-----[\s\S]*`,
  rule: 'must be a private key in PEM, without a passphrase',
};
