import { ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, must } from '../../scripts/command';
import { fetchArtifacts } from '../../test/e2e/support/maven';

const ARTIFACTS = ['org.apache.kafka:kafka_2.13:3.9.1', 'org.slf4j:slf4j-simple:1.7.36'];
const STORAGE = 'kafka.tools.StorageTool';

/** Runs Kafka 3.9 with ZooKeeper as local processes. Needs Java and Maven. */
export class ZooKeeperMode {
  private readonly folder = mkdtempSync(join(tmpdir(), 'old-kafka-'));
  private readonly servers = new Map<string, { readonly process: ChildProcess; log: string }>();

  /** Downloads the JAR files. */
  public async install(): Promise<void> {
    await fetchArtifacts(this.folder, ARTIFACTS);
  }

  /** Runs a Java class until it exits, and returns its output. */
  public tool(...words: readonly string[]): Promise<string> {
    return must('java', ...this.java(), ...words);
  }

  public async startZooKeeper(port: number): Promise<void> {
    const lines = [
      `dataDir=${join(this.folder, 'zookeeper')}`,
      `clientPort=${port}`,
      'clientPortAddress=127.0.0.1',
      'admin.enableServer=false',
    ];
    await this.start(
      'zookeeper',
      'org.apache.zookeeper.server.ZooKeeperServerMain',
      lines,
      /binding to port/,
    );
  }

  /**
   * Restarts a server with these configuration lines, on its existing data.
   * @param clusterId if given, the disk is formatted with this id first
   */
  public async startKafka(name: string, own: readonly string[], clusterId?: string): Promise<void> {
    const lines = [`log.dirs=${join(this.folder, name)}`, ...own];
    if (clusterId !== undefined)
      await this.tool(STORAGE, 'format', `--cluster-id=${clusterId}`, '--config', this.write(name, lines));
    await this.start(name, 'kafka.Kafka', lines, /\[Kafka(?:Raft)?Server [^\]]*\] (?:Kafka Server )?started/);
  }

  public async awaitLog(name: string, line: RegExp): Promise<void> {
    await eventually(`${String(line)} of ${name}`, 180, () => {
      const log = this.servers.get(name)?.log ?? '';
      if (!line.test(log)) throw new Error(log.slice(-2000));
      return Promise.resolve(true);
    });
  }

  public async stop(name: string, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const server = this.servers.get(name)?.process;
    if (server?.kill(signal) === true) await once(server, 'close');
    this.servers.delete(name);
  }

  public async remove(): Promise<void> {
    await Promise.all([...this.servers.keys()].map((name) => this.stop(name, 'SIGKILL')));
    rmSync(this.folder, { recursive: true });
  }

  private async start(name: string, main: string, lines: readonly string[], started: RegExp): Promise<void> {
    await this.stop(name);
    const server = { process: spawn('java', [...this.java(), main, this.write(name, lines)]), log: '' };
    for (const stream of [server.process.stdout, server.process.stderr])
      stream.on('data', (text: Buffer) => (server.log += String(text)));
    this.servers.set(name, server);
    await this.awaitLog(name, started);
  }

  private write(name: string, lines: readonly string[]): string {
    const path = join(this.folder, `${name}.properties`);
    writeFileSync(path, lines.join('\n'));
    return path;
  }

  private java(): readonly string[] {
    return ['-Xmx384m', '-XX:TieredStopAtLevel=1', '-cp', join(this.folder, 'target/dependency/*')];
  }
}
