import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ScriptSpec, ServiceOperations } from '../../../lib/core/model/hosts/service';
import { CONTENTS, packScripts } from '../../../lib/core/node/archive';
import { CommandResult, Engine } from '../../../lib/rollout/agent/engine/engine';
import { copyInto } from '../../../lib/rollout/agent/files/copies';
import { scriptCopies } from '../../../lib/rollout/agent/files/declared-copies';
import { Container } from '../../../lib/rollout/agent/service/service-command';
import { AGENT_GROUP } from '../../docker/fake-engine';

/** Stands in for a started container until the test ends. The library's folders are below a temporary one. */
export class LocalContainer extends Engine {
  /** The first word of each `docker` command so far. */
  public readonly calls: string[] = [];
  public readonly root = mkdtempSync(join(tmpdir(), 'local-container-'));

  public constructor() {
    super();
    this.write('/run/brokers/started', '');
    onTestFinished(() => {
      rmSync(this.root, { recursive: true });
    });
  }

  public run([action = '', ...args]: readonly string[], input?: string | Buffer): Promise<CommandResult> {
    this.calls.push(action);
    const [program = '', ...words] =
      action === 'cp'
        ? ['tar', '-x', '-C', this.root]
        : args.slice(input === undefined ? 1 : 2).map((word) => this.moveToRoot(word));
    const { status, stdout, stderr } = spawnSync(program, words, { encoding: 'utf8', input });
    return Promise.resolve({ code: status ?? 1, stdout, stderr });
  }

  /** Declares a service whose archive has the shared scripts and `own`, by name. */
  public declare(
    own: Readonly<Record<string, string>>,
    operations: Partial<ServiceOperations> = {},
  ): Container {
    const service = AGENT_GROUP.hosts[0]?.services[0];
    assert(service);
    const archive = packScripts(Object.entries(own).map(([name, text]) => ({ name, text: `${text}\n` })));
    const move = ({ name, text }: ScriptSpec) => ({
      name,
      text: name === CONTENTS ? text : this.moveToRoot(text),
    });
    const declared = {
      ...service,
      scripts: archive.map(move),
      operations: { ready: ['true'], ...operations },
    };
    return { engine: this, container: 'app', declared };
  }

  /** Installs the scripts of a service, as a deploy does. */
  public async install({ container, declared }: Container): Promise<void> {
    await copyInto(this, container, scriptCopies(declared));
    this.calls.length = 0;
  }

  /** Writes a file, or removes it. */
  public write(path: string, text: string | undefined): void {
    const file = join(this.root, path);
    mkdirSync(dirname(file), { recursive: true });
    if (text !== undefined) writeFileSync(file, text);
    else if (existsSync(file)) rmSync(file);
  }

  private moveToRoot(text: string): string {
    return text.replace(/\/(?:opt|run)\/brokers/g, `${this.root}$&`);
  }
}
