/**
 * Sends calls to the cloud through the proxy that Terraform uses. Node.js makes the connections. The choice
 * follows Go's rules, since those of Node.js know no subdomains, address ranges or loopback addresses.
 */
import httpx from 'httpx';
import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { BlockList, isIP } from 'node:net';

/** This computer, and the metadata service, which answers only the instance itself. */
const NEVER_PROXIED = ['localhost', '127.0.0.0/8', '::1', '100.100.100.200'];

const agents = new Map<string, HttpAgent>();
const requestOfSdk = httpx.request;

/** Returns the HTTP or HTTPS proxy for `url`, if any. Its address may hold a password. */
export function findProxy(url: URL, variables: NodeJS.ProcessEnv): URL | undefined {
  const read = (name: string): string => [variables[name], variables[name.toLowerCase()]].find(Boolean) ?? '';
  const named = read(url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY');
  const proxy = URL.parse(named.includes('://') ? named : `http://${named}`);
  if (proxy === null || !['http:', 'https:'].includes(proxy.protocol)) return undefined;
  const exceptions = [...NEVER_PROXIED, ...read('NO_PROXY').toLowerCase().split(',')];
  return exceptions.some((each) => matches(each.trim(), url)) ? undefined : proxy;
}

/** Returns the agent for a request to the cloud. */
export function agentFor(url: URL): HttpAgent {
  const proxy = findProxy(url, process.env)?.href;
  const key = `${url.protocol} ${proxy}`;
  const Agent = url.protocol === 'https:' ? HttpsAgent : HttpAgent;
  return agents.getOrInsertComputed(
    key,
    () => new Agent({ keepAlive: true, proxyEnv: { HTTP_PROXY: proxy, HTTPS_PROXY: proxy } }),
  );
}

/** Returns the words to add to a network error, or nothing if there is no proxy. */
export function describeProxy(url: URL): string {
  const proxy = findProxy(url, process.env);
  return proxy === undefined ? '' : ` (through the proxy ${proxy.host})`;
}

/** The SDKs ignore their proxy settings and the global agents, but send all requests with `httpx`. */
export function useProxyInSdks(): void {
  httpx.request = (url, options) => requestOfSdk(url, { ...options, agent: agentFor(new URL(url)) });
}

/** Whether an entry of `NO_PROXY` covers `url`. */
function matches(entry: string, { protocol, hostname, port }: URL): boolean {
  if (entry === '*') return true;
  const [, name = entry, wantedPort] = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry) ?? [];
  if (wantedPort !== undefined && wantedPort !== (port || (protocol === 'https:' ? '443' : '80')))
    return false;
  const [host = '', pattern = ''] = [hostname, name].map((each) => each.replace(/^\[|\]$/g, ''));
  if (isIP(host) !== 0) return isInRange(host, pattern);
  const domain = pattern.replace(/^\*(?=\.)/, '');
  return domain.startsWith('.') ? host.endsWith(domain) : `.${host}`.endsWith(`.${domain}`);
}

/** @param range an address, or one with a prefix length */
function isInRange(address: string, range: string): boolean {
  const [family, bits] = isIP(address) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  const [, first = '', length = bits] = /^([^/]*)(?:\/(\d+))?$/.exec(range) ?? [];
  if (isIP(first) !== isIP(address) || Number(length) > bits) return false;
  const list = new BlockList();
  list.addSubnet(first, Number(length), family);
  return list.check(address, family);
}
