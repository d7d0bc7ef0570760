/** Stands in for an SMTP server that requires TLS and authentication. */
import { once } from 'node:events';
import { AddressInfo, createServer, Server, Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { TLSSocket } from 'node:tls';

/** An email that the server has accepted. */
export interface Mail {
  readonly to: readonly string[];
  readonly head: string;
  readonly text: string;
}

/** Settings of a `MailServer`. */
export interface MailServerProps {
  readonly address: string;
  readonly tls: 'starttls' | 'implicit';
  readonly pair: { readonly key: Buffer; readonly cert: Buffer };
  readonly username: string;
  readonly password: string;
}

export class MailServer {
  public static async listen(props: MailServerProps): Promise<MailServer> {
    const mail = new MailServer(props);
    await once(mail.server.listen(0, props.address), 'listening');
    return mail;
  }

  public readonly mails: Mail[] = [];
  /** Mail for these addresses is rejected. */
  public readonly unknown = new Set<string>();
  private readonly server: Server;

  private constructor(private readonly props: MailServerProps) {
    this.server = createServer((plain) => {
      const socket = props.tls === 'implicit' ? this.secured(plain) : plain;
      socket.write('220 stand-in\r\n');
      this.converse(socket);
    });
  }

  public get port(): number {
    return (this.server.address() as AddressInfo).port;
  }

  public close(): void {
    this.server.close();
  }

  private secured(socket: Socket): Socket {
    return new TLSSocket(socket, { isServer: true, ...this.props.pair });
  }

  private converse(socket: Socket): void {
    const login = btoa(`\0${this.props.username}\0${this.props.password}`);
    const lines = createInterface({ input: socket, crlfDelay: Infinity }).on('error', () => undefined);
    const to: string[] = [];
    let isKnown = false;
    let data: string[] | undefined;
    const answerTo = (line: string): string => {
      const [verb = ''] = line.toUpperCase().split(' ');
      const address = /<(.*)>/.exec(line)?.[1] ?? '';
      if (verb === 'EHLO')
        return `250-stand-in\r\n250 ${socket instanceof TLSSocket ? 'AUTH PLAIN' : 'STARTTLS'}`;
      if (verb === 'QUIT') return '221 bye';
      if (verb === 'AUTH') isKnown = line.endsWith(` ${login}`);
      if (!isKnown) return '535 authentication failed';
      if (verb === 'RCPT' && this.unknown.has(address)) return '550 no such user';
      if (verb === 'RCPT') to.push(address);
      if (verb === 'DATA') data = [];
      return { AUTH: '235 welcome', DATA: '354 go on' }[verb] ?? '250 ok';
    };
    lines.on('line', (line) => {
      if (data !== undefined && line !== '.') data.push(line);
      else if (data !== undefined) {
        const [head = '', body = ''] = data.join('\n').split('\n\n');
        this.mails.push({ to, head, text: Buffer.from(body, 'base64').toString() });
        data = undefined;
        socket.write('250 taken\r\n');
      } else if (line.toUpperCase() === 'STARTTLS') {
        lines.close();
        socket.write('220 go on\r\n');
        this.converse(this.secured(socket));
      } else socket.write(`${answerTo(line)}\r\n`);
    });
  }
}
