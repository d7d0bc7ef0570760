import { TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { Endpoint } from './model/network/advertised-addresses';
import { isUnresolved } from './model/options/unresolved';
import { PresentedCertificate } from './model/tls/client-tls';

/** A listener that terminates TLS. */
export interface TlsFrontEnd extends Endpoint {
  readonly certificate: PresentedCertificate;
}

const ofStacks = new WeakMap<TerraformStack, Map<string, Endpoint | TlsFrontEnd>>();

/**
 * Records for `connect` that `front` forwards connections from `outer` to `server`. The first record wins.
 */
export function recordFrontEnd(front: Construct, server: Endpoint, outer: Endpoint): void {
  record(front, keyOf(server), outer);
}

/** Works as `recordFrontEnd`, for a listener that terminates TLS. `frontEndOf` ignores it. */
export function recordTlsFrontEnd(front: Construct, server: Endpoint, outer: TlsFrontEnd): void {
  record(front, `tls ${keyOf(server)}`, outer);
}

/** Works as `recordFrontEnd`, for a listener that passes TLS through. `frontEndOf` ignores it. */
export function recordPassingFrontEnd(front: Construct, server: Endpoint, outer: Endpoint): void {
  record(front, `passing ${keyOf(server)}`, outer);
}

export function findTlsFrontEnd(scope: Construct, server: Endpoint): TlsFrontEnd | undefined {
  const front = ofStacks.get(TerraformStack.of(scope))?.get(`tls ${keyOf(server)}`);
  return front !== undefined && 'certificate' in front ? front : undefined;
}

/** Works as `frontEndOf`, and also finds the listeners of `recordPassingFrontEnd`. */
export function findPassingFrontEnd(scope: Construct, server: Endpoint): Endpoint | undefined {
  return frontEndOf(scope, server) ?? findOutermost(scope, `passing ${keyOf(server)}`);
}

/** Finds the front end of `server` in the stack of `scope`, or the load balancer in front of that. */
export function frontEndOf(scope: Construct, server: Endpoint): Endpoint | undefined {
  return findOutermost(scope, keyOf(server));
}

function findOutermost(scope: Construct, key: string): Endpoint | undefined {
  const notes = ofStacks.get(TerraformStack.of(scope));
  const front = notes?.get(key);
  const outer = front && notes?.get(keyOf(front));
  return outer === undefined || isUnresolved(outer.address) ? front : outer;
}

function record(front: Construct, key: string, outer: Endpoint): void {
  const stack = TerraformStack.of(front);
  const notes = ofStacks.getOrInsertComputed(stack, () => new Map<string, Endpoint>());
  if (!notes.has(key)) notes.set(key, outer);
}

function keyOf({ address, port }: Endpoint): string {
  return `${address}:${port}`;
}
