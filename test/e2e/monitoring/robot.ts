/**
 * Stands in for the HTTP receivers. The chat bots validate and reject requests as their documentation
 * describes.
 */
import { createHmac, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, IncomingMessage, RequestListener, Server } from 'node:http';
import { createServer as createTlsServer, ServerOptions } from 'node:https';
import { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

export type RobotKind = 'dingtalk' | 'feishu' | 'wecom' | 'slack' | 'webhook' | 'heartbeat';

/** A request that reached a robot. */
export interface RobotMessage {
  readonly kind: RobotKind;
  /** Time of its arrival, in milliseconds since 1970. */
  readonly at: number;
  readonly text: string;
  readonly body: Readonly<Record<string, unknown>>;
  /** Why the message was rejected. Absent if it was accepted. */
  readonly refusal?: string;
}

interface Posted extends Record<string, unknown> {
  readonly text?: string | { readonly content?: string };
  readonly content?: { readonly text?: string };
  readonly timestamp?: string;
  readonly sign?: string;
}

const HOUR = 3_600_000;
const LIMITS: Partial<Record<RobotKind, { readonly perMinute: number; readonly bytes: number }>> = {
  dingtalk: { perMinute: 20, bytes: 20_000 },
  feishu: { perMinute: 100, bytes: 20_000 },
  wecom: { perMinute: 20, bytes: 2048 },
  slack: { perMinute: 60, bytes: 40_000 },
};

/** One server with a URL for each kind. DingTalk and Feishu accept only messages signed with `secret`. */
export class Robots {
  /**
   * @param address the loopback address, or the gateway of the containers' network
   * @param tls a certificate and its key, for HTTPS
   */
  public static async listen(address: string, port = 0, tls?: ServerOptions): Promise<Robots> {
    const robots = new Robots(tls);
    await once(robots.server.listen(port, address), 'listening');
    return robots;
  }

  public readonly secret = `SEC${randomBytes(32).toString('hex')}`;
  /** The access token in each URL. */
  public readonly token = randomBytes(16).toString('hex');
  public readonly requests: RobotMessage[] = [];
  /**
   * The robots that reject every message. Their responses repeat the URL, as many servers' error pages do.
   */
  public readonly refusing = new Set<RobotKind>();
  private readonly server: Server;

  private constructor(private readonly tls: ServerOptions | undefined) {
    const listener: RequestListener = (request, response) => {
      void this.answer(request).then(([status, body]) => response.writeHead(status).end(body));
    };
    this.server = tls === undefined ? createServer(listener) : createTlsServer(tls, listener);
  }

  public url(kind: RobotKind): string {
    const { address, port } = this.server.address() as AddressInfo;
    const rest = { dingtalk: '?access_token=', wecom: '?key=' }[kind as string] ?? '/';
    return `${this.tls === undefined ? 'http' : 'https'}://${address}:${port}/${kind}${rest}${this.token}`;
  }

  /** Lists the messages that the robot of `kind` has accepted. */
  public taken(kind: RobotKind): readonly RobotMessage[] {
    return this.requests.filter((each) => each.kind === kind && each.refusal === undefined);
  }

  public close(): void {
    this.server.close().closeAllConnections();
  }

  private async answer(request: IncomingMessage): Promise<readonly [number, string]> {
    const url = new URL(request.url ?? '', 'http://robot');
    const kind = url.pathname.split('/')[1] as RobotKind;
    const body = JSON.parse((await text(request)) || '{}') as Posted;
    const words =
      (typeof body.text === 'string' ? body.text : (body.text?.content ?? body.content?.text)) ?? '';
    const rejection = this.errorOf(kind, url, body, words);
    this.requests.push({ kind, at: Date.now(), text: words, body, ...(rejection && { refusal: rejection }) });
    if (kind === 'feishu')
      return [200, JSON.stringify({ code: rejection ? 19021 : 0, msg: rejection ?? 'success' })];
    if (kind === 'dingtalk' || kind === 'wecom')
      return [200, JSON.stringify({ errcode: rejection ? 310_000 : 0, errmsg: rejection ?? 'ok' })];
    return rejection === undefined ? [200, 'ok'] : [404, rejection];
  }

  private errorOf(kind: RobotKind, url: URL, body: Posted, words: string): string | undefined {
    if (!url.href.includes(this.token)) return 'token is not exist';
    if (this.refusing.has(kind)) return `no robot at ${url.pathname}${url.search}`;
    if (!this.isSigned(kind, url.searchParams, body)) return 'sign not match';
    const { perMinute = Infinity, bytes = Infinity } = LIMITS[kind] ?? {};
    const recent = this.requests.filter((each) => each.kind === kind && each.at > Date.now() - 60_000);
    if (recent.length >= perMinute) return 'send too fast';
    if (Buffer.byteLength(words) > bytes) return 'content is too long';
    return words === '' && kind !== 'heartbeat' ? 'content is empty' : undefined;
  }

  private isSigned(kind: RobotKind, query: URLSearchParams, body: Posted): boolean {
    const mac = (key: string, data: string): string =>
      createHmac('sha256', key).update(data).digest('base64');
    const isRecent = (milliseconds: number): boolean => Math.abs(Date.now() - milliseconds) < HOUR;
    if (kind === 'dingtalk') {
      const time = query.get('timestamp');
      return isRecent(Number(time)) && query.get('sign') === mac(this.secret, `${time}\n${this.secret}`);
    }
    if (kind !== 'feishu') return true;
    return (
      isRecent(Number(body.timestamp) * 1000) && body.sign === mac(`${body.timestamp}\n${this.secret}`, '')
    );
  }
}
