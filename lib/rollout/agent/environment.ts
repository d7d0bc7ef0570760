import { gunzipSync } from 'node:zlib';
import { AgentError } from './engine';

/** @throws AgentError when there is no such variable */
export function variable(variables: NodeJS.ProcessEnv, name: string): string {
  const value = variables[name];
  if (value === undefined) throw new AgentError(`the agent is started by Terraform: ${name} is not set`);
  return value;
}

/** Texts by path or name, from their packed form. */
export function unpack(packed: string): Readonly<Record<string, string>> {
  return JSON.parse(gunzipSync(Buffer.from(packed, 'base64')).toString('utf8')) as Record<string, string>;
}

/** Values by name, from their encoded form. */
export function decode(encoded: string): Readonly<Record<string, string>> {
  return JSON.parse(Buffer.from(encoded, 'base64').toString('utf8')) as Record<string, string>;
}

/** The variable `name`, which no process that the agent starts gets. @throws AgentError when there is no such variable */
export function take(variables: NodeJS.ProcessEnv, name: string): string {
  const value = variable(variables, name);
  Reflect.deleteProperty(variables, name);
  return value;
}
