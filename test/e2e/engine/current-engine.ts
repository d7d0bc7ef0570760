import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildSpecFor } from '../../../lib/images/recipes';
import { eventually, must, run } from '../../../scripts/command';
import { Machine, MachineNetwork } from '../../../simulator/lib';
import { Authority } from '../../command/certificates/authority';
import { ROOT } from '../../docs/repository';
import { frugalImages, provideImages } from '../support/test-images';
import { listNodeLibraries } from '../support/node-libraries';

const PORT = 2376;
const CONTEXT = 'current';

/**
 * A current Docker release under systemd, inside a machine container. Clients connect through a Docker
 * context with TLS certificates.
 */
export class CurrentEngine {
  /** Boots the machine, and makes its engine the current context in a separate Docker configuration. */
  public static async start(network: MachineNetwork, address: string): Promise<CurrentEngine> {
    await provideImages();
    const props = { name: 'engine', address, userData: '', image: 'current-docker' } as const;
    const engine = new CurrentEngine(await Machine.start(network, props));
    await engine.listen();
    return engine;
  }

  /** The folder for `DOCKER_CONFIG`. */
  public readonly configuration = mkdtempSync(join(tmpdir(), 'brokers-docker-config-'));

  private constructor(public readonly machine: Machine) {}

  /** Environment variables that point `docker` at this engine through its context, without `DOCKER_HOST`. */
  public get environment(): NodeJS.ProcessEnv {
    return { DOCKER_CONFIG: this.configuration, DOCKER_HOST: undefined, DOCKER_CONTEXT: undefined };
  }

  /** Runs a `docker` command that must succeed, and returns its standard output. */
  public async docker(...args: readonly string[]): Promise<string> {
    const { code, stdout, output } = await run('docker', args, {
      env: { ...process.env, ...this.environment },
    });
    if (code !== 0) throw new Error(`docker ${args.join(' ')} failed:\n${output}`);
    return stdout.trim();
  }

  /** Copies images from the local Docker engine. */
  public async load(...images: readonly string[]): Promise<void> {
    const copy = 'docker save "$@" | docker exec --interactive "$0" docker load';
    await must('sh', '-c', copy, this.machine.container, ...images);
  }

  /**
   * Loads the default RabbitMQ and proxy images into the engine, and copies the program that `clients` runs
   * to its machine.
   */
  public async provideRabbitMq(): Promise<void> {
    const { rabbitmq, proxy } = frugalImages();
    await this.load(rabbitmq, proxy);
    const { official = '' } = buildSpecFor('test', { kind: 'rabbitmq', version: '4.3' });
    await this.docker('tag', rabbitmq, official);
    // Tag the image to skip its build, which newcomer.test.ts covers.
    await this.docker('tag', proxy, buildSpecFor('test', { kind: 'proxy', version: '3.2' }).name);
    await this.machine.execOrThrow('mkdir /opt/node_modules');
    for (const [from, to] of [
      [process.execPath, 'node'],
      [join(ROOT, 'node_modules/rabbitmq-client'), 'node_modules'],
      [join(ROOT, 'dist/test/e2e/engine/many-connections.js'), ''],
    ] as const)
      await must('docker', 'cp', '--follow-link', from, `${this.machine.container}:/opt/${to}`);
    for (const [from, to] of listNodeLibraries())
      await must('docker', 'cp', '--follow-link', from, `${this.machine.container}:${to}`);
  }

  /**
   * Opens `count` connections to `url` from the engine's machine, then sends and receives a message on one
   * more.
   */
  public async clients(url: string, count: number): Promise<string> {
    const command = ['/opt/node', '/opt/many-connections.js', String(count)];
    const words = ['exec', '--interactive', this.machine.container, ...command];
    return (await run('docker', words, { input: url })).output;
  }

  public async restart(): Promise<void> {
    await this.machine.execOrThrow('systemctl restart docker');
  }

  /** Removes the Docker configuration. The machine is removed together with its network. */
  public remove(): void {
    rmSync(this.configuration, { recursive: true });
  }

  private async listen(): Promise<void> {
    const { address } = this.machine;
    const authority = new Authority('engine');
    const [server, client] = [authority.issue('engine', `IP:${address}`), authority.issue('client', '')];
    authority.remove();
    await eventually('the engine starts', 60, () => this.machine.execOrThrow('docker info'));
    await this.machine.put({
      '/etc/docker/ca.pem': authority.certificate,
      '/etc/docker/cert.pem': server.cert,
      '/etc/docker/key.pem': server.key,
    });
    const tls = '--tlscacert=/etc/docker/ca.pem --tlscert=/etc/docker/cert.pem --tlskey=/etc/docker/key.pem';
    await this.machine.execOrThrow(
      `echo 'DOCKER_OPTS="--host=tcp://${address}:${PORT} --tlsverify ${tls}"' >/etc/default/docker`,
    );
    await this.restart();
    const files = Object.entries({ ca: authority.certificate, ...client }).map(([name, text]) => {
      writeFileSync(join(this.configuration, name), text);
      return `${name}=${join(this.configuration, name)}`;
    });
    await this.docker('context', 'create', CONTEXT, `--docker=host=tcp://${address}:${PORT},${files.join()}`);
    await this.docker('context', 'use', CONTEXT);
  }
}
