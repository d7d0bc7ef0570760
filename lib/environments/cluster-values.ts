/** The parts from which each product builds the schema of its entry in `clusters`. */
import * as v from 'valibot';
import { addresses, SERVER_SETTINGS } from './server-schema';
import {
  about,
  flag,
  FRONT_ENDS,
  identifier,
  logFormat,
  networks,
  oneOf,
  path,
  properties,
  releaseSeries,
  section,
  text,
  texts,
  whole,
} from './values';

/** A slot takes 20 addresses, and 12 of them fit into a vSwitch of 256. */
export const MOST_SLOTS = 12;
export const MISSING = { slot: `give each cluster a number of its own from 1 to ${MOST_SLOTS}, and keep it` };

/** Becomes a part of the names of an output and of a secret. */
export const userName = v.pipe(
  v.string(),
  v.regex(/^[A-Za-z][\w-]*$/, 'must be named with letters, digits, _ and -'),
);
export const removalPolicy = v.optional(
  about('With `delete`, removing the declaration later deletes its messages too.', oneOf('retain', 'delete')),
);
export const count = v.optional(whole(1));

type ByName<Entries extends v.ObjectEntries> = Record<
  string,
  v.InferOutput<v.ObjectSchema<Entries, undefined>>
>;

/** Takes options by name. A name may stand without any. */
export function byName<const Entries extends v.ObjectEntries>(
  description: string,
  entries: Entries,
  name: v.GenericSchema<string> = text,
): v.OptionalSchema<v.GenericSchema<unknown, ByName<Entries>>, undefined> {
  // Every option is optional.
  const options = v.nullable(section(entries), {} as v.InferInput<v.ObjectSchema<Entries, undefined>>);
  const all = v.record(name, options, 'must be options by name') as v.GenericSchema<unknown, ByName<Entries>>;
  return v.optional(about(description, all));
}

export function list(description: string): v.OptionalSchema<v.GenericSchema<unknown, string[]>, undefined> {
  return v.optional(about(description, texts));
}

export const USERS = 'Users by name. Each gets a password of its own.';
export const version = v.optional(about("Release series, e.g. '4.3'.", releaseSeries));

export const COMMON = {
  slot: about(
    'A number of its own, which decides the addresses of its machines. Never change it. Not with `machines`.',
    whole(1, MOST_SLOTS),
  ),
  hosts: v.optional(about('Number of machines.', whole(1))),
  addresses,
  floatingAddress: SERVER_SETTINGS.floatingAddress,
  instanceType: v.optional(about("Instance type. Defaults to the environment's.", text)),
  ramRole: v.optional(about("RAM role of its machines, in place of the environment's.", identifier)),
  dataDiskGiB: v.optional(
    about("Size of each data disk. Defaults to the environment's.", whole(20, 32_768, 'GiB')),
  ),
  frontEnd: v.optional(
    about('Stands between clients and servers. RabbitMQ and RocketMQ need one.', oneOf(...FRONT_ENDS)),
  ),
  clients: v.optional(
    about(
      "Networks of its applications. Defaults to the environment's.",
      v.pipe(networks, v.minLength(1, 'must name at least one network')),
    ),
  ),
  memoryMiB: v.optional(about('Memory of a server.', whole(1))),
  openFiles: v.optional(about('Limit of open files of a server.', whole(1024))),
  readyTimeoutSeconds: v.optional(
    about('How long a deploy waits for the servers.', whole(1, 86_400, 'seconds')),
  ),
  logFormat: v.optional(about("Format of the servers' logs. Defaults to the environment's.", logFormat)),
  settings: v.optional(about("Settings of the servers, by the product's own names.", properties)),
  tls: v.optional(
    about(
      'Makes clients speak TLS. Paths begin at the folder of cdktf.json.',
      section(
        {
          certificate: about('PEM file of the certificate, followed by its issuers.', path),
          key: v.optional(
            about('PEM file of the private key. Leave it out with `secrets` kms or oos.', path),
          ),
          authority: v.optional(about('PEM file of the authority that signed the certificate.', path)),
          serverName: v.optional(about('Name or address that clients expect in the certificate.', text)),
          plain: v.optional(about('Serves clients without TLS too.', flag)),
        },
        { certificate: 'name its PEM file' },
      ),
    ),
  ),
};
