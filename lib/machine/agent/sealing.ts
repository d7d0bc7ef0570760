import {
  constants,
  createCipheriv,
  createDecipheriv,
  pbkdf2Sync,
  publicEncrypt,
  randomBytes,
} from 'node:crypto';
import { gzipSync } from 'node:zlib';

/** Iterations of `openssl enc -pbkdf2`, its default. */
const ITERATIONS = 10_000;

/** A text that only the machine with the private key reads. */
export interface Sealed {
  /** The password of `data`, encrypted with the machine's public key, in Base64. */
  readonly password: string;
  readonly data: Buffer;
  /** Decrypts an answer that the machine has passed through `SEAL_ANSWER`. */
  readonly open: (answer: Buffer) => Buffer;
}

/** Encrypts `input`, compressed, so that `UNSEAL` on the machine of `publicKey` reads it. */
export function seal(input: string | Buffer, publicKey: string): Sealed {
  const password = randomBytes(32).toString('hex');
  const salt = randomBytes(8);
  const derived = pbkdf2Sync(password, salt, ITERATIONS, 48, 'sha256');
  const cipher = createCipheriv('aes-256-cbc', derived.subarray(0, 32), derived.subarray(32));
  const padding = constants.RSA_PKCS1_OAEP_PADDING;
  return {
    password: publicEncrypt({ key: publicKey, padding, oaepHash: 'sha256' }, Buffer.from(password)).toString(
      'base64',
    ),
    data: Buffer.concat([Buffer.from('Salted__'), salt, cipher.update(gzipSync(input)), cipher.final()]),
    open: (answer) => {
      const key = pbkdf2Sync(password, answer.subarray(8, 16), ITERATIONS, 48, 'sha256');
      const decipher = createDecipheriv('aes-256-cbc', key.subarray(0, 32), key.subarray(32));
      return Buffer.concat([decipher.update(answer.subarray(16)), decipher.final()]);
    },
  };
}

/** Prints the machine's public key. The key lives in memory only, and is generated anew after each boot. */
export const PRINT_KEY = `#!/bin/sh
set -eu
umask 077
box=/run/brokers-agent
mkdir -p "$box"
[ -f "$box/key" ] || {
  new=$(mktemp "$box/key.XXXXXX")
  openssl genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048 -out "$new" 2>/dev/null
  # The agent of another group may have been quicker.
  ln "$new" "$box/key" 2>/dev/null || :
  rm "$new"
}
openssl pkey -in "$box/key" -pubout
`;

/** Shell lines that turn "$work/password" and "$work/sealed" into "$work/input". */
export const UNSEAL = `openssl pkeyutl -decrypt -inkey "$box/key" -in "$work/password" -out "$work/pass" \\
  -pkeyopt rsa_padding_mode:oaep -pkeyopt rsa_oaep_md:sha256 &&
  openssl enc -d -aes-256-cbc -pbkdf2 -md sha256 -pass "file:$work/pass" -in "$work/sealed" | gunzip >"$work/input"`;

/** Encrypts its standard input with the password that `UNSEAL` has received. */
export const SEAL_ANSWER = 'openssl enc -aes-256-cbc -pbkdf2 -md sha256 -pass "file:$work/pass"';
