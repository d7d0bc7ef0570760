import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execFileSync } from 'node:child_process';
import { zipOf } from '../../rabbitmq/community/zip-writer';

/** How a build of the plugin differs from the default one. */
export interface Build {
  /** @default '1.0.0' */
  readonly version?: string;
  /** Erlang list of the RabbitMQ releases that the plugin supports. @default all */
  readonly releases?: string;
  /** Erlang list of the applications that it needs. @default the broker */
  readonly needs?: string;
  /** @default the compiled module */
  readonly code?: Buffer;
}

const SCHEMA = '{mapping, "tiny.size", "tiny_exchange.size", [{datatype, integer}]}.\n';

/** The plugin in `tiny_exchange.erl`, compiled with the Erlang release of an image. */
export class TinyPlugin {
  private readonly folder = mkdtempSync(join(tmpdir(), 'tiny-plugin-'));
  private readonly code: Buffer;

  public constructor(image: string) {
    const compile =
      'cd /tmp && cat >tiny_exchange.erl && erlc -W0 tiny_exchange.erl >&2 && cat tiny_exchange.beam';
    const container = ['run', '--rm', '--interactive', '--network=none', '--entrypoint=sh', image];
    const input = readFileSync(join(__dirname, 'tiny_exchange.erl'));
    this.code = execFileSync('docker', [...container, '-c', compile], { input });
  }

  /** Writes a `.ez` file, and returns its path. */
  public file({
    version = '1.0.0',
    releases = '[]',
    needs = '[rabbit]',
    code = this.code,
  }: Build = {}): string {
    const application = `{application, tiny_exchange, [{description, ""}, {vsn, "${version}"}, {modules, [tiny_exchange]},
      {applications, ${needs}}, {broker_version_requirements, ${releases}}]}.\n`;
    const path = join(mkdtempSync(join(this.folder, 'build-')), `tiny_exchange-${version}.ez`);
    const archive = zipOf({
      [`tiny_exchange-${version}/ebin/tiny_exchange.app`]: application,
      [`tiny_exchange-${version}/ebin/tiny_exchange.beam`]: code,
      [`tiny_exchange-${version}/priv/schema/tiny_exchange.schema`]: SCHEMA,
    });
    writeFileSync(path, archive);
    return path;
  }

  public remove(): void {
    rmSync(this.folder, { recursive: true });
  }
}
