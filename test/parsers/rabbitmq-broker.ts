import { packScripts } from '../../lib/core/node/archive';
import { brokerScripts } from '../../lib/rabbitmq/service/node-scripts';
import { eventually } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { copyFiles } from './copy-files';
import { docker, Outcome, until } from './proxy-container';

/** User that every test broker has, besides what is declared. */
export const ADMINISTRATOR = { name: 'administrator', password: 'test' } as const;

/** The option with which `api` works where the addresses of containers cannot be reached. */
export const PUBLISH_API = '--publish=127.0.0.1::15672';

/** Contents of the scripts of a broker, by their paths in its container. */
export const SCRIPT_FILES: Readonly<Record<string, string>> = Object.fromEntries(
  packScripts(brokerScripts()).map(({ name, text }) => [`/opt/brokers/bin/${name}`, text]),
);

/** Starts the server directly, because the image's own wrapper would swallow signals and output. */
const START = `set -eu
chown -R rabbitmq: /var/lib/rabbitmq
export HOME=/var/lib/rabbitmq
cd "$HOME"
server=/usr/lib/rabbitmq/bin/rabbitmq-server
[ -x "$server" ] || server=rabbitmq-server
exec setpriv --reuid=rabbitmq --regid=rabbitmq --init-groups "$server"`;

/** One broker in a container. */
export class Broker {
  /**
   * @param files files to copy in before the broker starts, by absolute path, in addition to `SCRIPT_FILES`
   * @param options options for `docker create`
   * @param image an image to use instead of the tests' default
   */
  public static async start(
    hostName: string,
    files: Readonly<Record<string, string>>,
    options: readonly string[] = [],
    image = engineImages().rabbitmq,
  ): Promise<Broker> {
    const args = ['create', '--hostname', hostName, ...options, '--entrypoint', 'bash', image, '-c', START];
    const broker = new Broker((await must(...args)).trim(), hostName);
    try {
      await broker.copy({ ...SCRIPT_FILES, ...files });
      await must('start', broker.id);
      const address = [
        'inspect',
        '--format',
        '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}',
        broker.id,
      ];
      broker.address = (await must(...address)).trim();
      await until('the broker serves', 180, () => broker.serves());
      if (options.includes(PUBLISH_API)) {
        broker.published = (await must('port', broker.id, '15672')).trim();
        // An engine in a virtual machine forwards a new port after some seconds.
        await eventually('the published port answers', 30, () => broker.api('GET', 'whoami'));
      }
      return broker;
    } catch (error) {
      const { stdout, stderr } = await docker('logs', '--tail', '30', broker.id);
      await broker.remove();
      throw new Error(`no broker: ${String(error)}\n${stdout}${stderr}`);
    }
  }

  public address = '';
  private published: string | undefined;
  private runs = 0;

  private constructor(
    private readonly id: string,
    private readonly hostName: string,
  ) {}

  /** Calls the management API as the administrator, or as another user. */
  public async api(
    method: string,
    path: string,
    body?: string,
    user: { readonly name: string; readonly password: string } = ADMINISTRATOR,
  ): Promise<{ readonly status: number; readonly text: string }> {
    const credentials = Buffer.from(`${user.name}:${user.password}`, 'utf8').toString('base64');
    const response = await fetch(`http://${this.published ?? `${this.address}:15672`}/api/${path}`, {
      method,
      headers: { authorization: `Basic ${credentials}`, 'content-type': 'application/json' },
      ...(body === undefined ? {} : { body }),
    });
    return { status: response.status, text: await response.text() };
  }

  /**
   * Waits for the broker's overview and returns it as JSON. Statistics start later than the client listener.
   */
  public overview(): Promise<string> {
    return eventually('the overview', 30, async () => {
      const { status, text } = await this.api('GET', 'overview');
      if (status !== 200 || text === '') throw new Error(`HTTP ${status}: ${text}`);
      return text;
    });
  }

  /** Imports `definitions`. Returns the broker's error, or an empty string if it accepted them. */
  public async importComplaint(definitions: string): Promise<string> {
    const { status, text } = await this.api('POST', 'definitions', definitions);
    return status < 300 ? '' : `${status} ${text}`;
  }

  /**
   * Evaluates an Erlang function of one argument on the broker.
   * @param source the function, which gets the folder that contains `files` and returns a string
   * @param files file contents by relative path
   */
  public async evaluate(source: string, files: Readonly<Record<string, string>> = {}): Promise<string> {
    this.runs += 1;
    const folder = `/tmp/evaluate-${this.runs}`;
    const expression = `F = ${source}, file:write_file("${folder}.out", unicode:characters_to_binary(F("${folder}"))).`;
    const entries = Object.entries(files).map(([path, text]) => [`${folder}/${path}`, text] as const);
    await this.copy(Object.fromEntries([...entries, [`${folder}.erl`, expression]]));
    // rabbitmqctl would take two CPU seconds to start.
    const call = ['/opt/brokers/bin/rabbitmq-eval', `{ok, Value} = file:script("${folder}.erl"), Value.`];
    const { code, stdout, stderr } = await this.exec('env', 'LIMIT=600', ...call, `rabbit@${this.hostName}`);
    if (code !== 0 || !stdout.trimEnd().endsWith('ok')) throw new Error(`${stdout}${stderr}`);
    return must('exec', this.id, 'cat', `${folder}.out`);
  }

  /** The broker's log so far. */
  public async logs(): Promise<string> {
    const { stdout, stderr } = await docker('logs', this.id);
    return stdout + stderr;
  }

  /** Runs a command in the container as root. */
  public exec(...command: string[]): Promise<Outcome> {
    return docker('exec', this.id, ...command);
  }

  public async remove(): Promise<void> {
    await must('rm', '--force', '--volumes', this.id);
  }

  /** Works as `copyFiles`. */
  public copy(files: Readonly<Record<string, string>>): Promise<void> {
    return copyFiles(this.id, files);
  }

  private async serves(): Promise<boolean> {
    if ((await must('inspect', '--format', '{{.State.Running}}', this.id)).trim() !== 'true') {
      throw new Error('the container has ended');
    }
    // Probe the AMQP listener, which opens after the management API. A test may have moved the API elsewhere.
    const connects = ['bash', '-c', 'exec 3<>/dev/tcp/127.0.0.1/5672'];
    if ((await this.exec(...connects)).code !== 0) return false;
    // On a busy machine, the boot ends seconds after the listener has opened.
    const isBooting = ['/opt/brokers/bin/rabbitmq-eval', 'rabbit:is_booting().', `rabbit@${this.hostName}`];
    return (await this.exec(...isBooting)).stdout.trim() !== 'true';
  }
}

async function must(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await docker(...args);
  if (code !== 0) throw new Error(`docker ${args.join(' ')}: ${stderr}`);
  return stdout;
}
