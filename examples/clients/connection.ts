// What the clients of this folder share: how to connect, and what a message is.
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { Connection } from 'rabbitmq-client';

/** A message to publish. */
export interface Message {
  /** Stays the same when the message is resent, so that consumers can recognise duplicates. */
  readonly id: string;
  readonly body: unknown;
}

/** The broker's address and the user's credentials. */
export interface Login {
  /** `host:port`, preferably of the proxies. */
  readonly endpoint: string;
  readonly user: string;
  readonly password: string;
}

/**
 * The address and credentials that `AMQP_ENDPOINT`, `AMQP_USER` and the file `AMQP_PASSWORD_FILE` hold.
 * @throws Error when one is not set
 */
export function loginOfEnvironment(): Login {
  return {
    endpoint: setting('AMQP_ENDPOINT'),
    user: setting('AMQP_USER'),
    // The password is in a file, because other processes can read this one's environment.
    password: readFileSync(setting('AMQP_PASSWORD_FILE'), 'utf8').trim(),
  };
}

/** Connects, and reconnects whenever the connection breaks. `name` is shown on the management pages. */
export function connect(
  name: string,
  { endpoint, user, password }: Login = loginOfEnvironment(),
): Connection {
  const [hostname = '', port = ''] = endpoint.split(':');
  const connection = new Connection({
    hostname,
    port,
    username: user,
    password,
    connectionName: name,
    connectionTimeout: 1000,
    acquireTimeout: 1500,
    // Detects a dead peer after 20 s instead of two minutes.
    heartbeat: 10,
    // A quorum queue needs about half a second to elect a leader. A client that reconnects sooner waits
    // longer.
    retryLow: 250,
    retryHigh: 1000,
  });
  // Without a listener the event would end the process.
  connection.on('error', (error: unknown) => {
    console.error(`${name}: ${String(error)}`);
  });
  return connection;
}

/** @throws Error when the variable is not set */
export function setting(name: string): string {
  const value = process.env[name];
  if (value === undefined || value === '')
    throw new Error(`${name} must be set: see the README of the clients`);
  return value;
}

/** The lines of standard input, each as a message with an id of its own. */
export async function* messagesOfInput(): AsyncGenerator<Message> {
  for await (const body of createInterface({ input: process.stdin })) yield { id: randomUUID(), body };
}
