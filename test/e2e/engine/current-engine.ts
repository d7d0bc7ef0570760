import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, must, run } from '../../../scripts/command';
import { Machine, MachineNetwork } from '../../../simulator/lib';
import { Authority } from '../../certificates/authority';
import { provideImages } from '../support/test-images';

const PORT = 2376;
const CONTEXT = 'current';

/** A current Docker under systemd, inside a machine container. It takes clients by a context with certificates. */
export class CurrentEngine {
  /** Boots the machine, and makes its engine the current context of a Docker configuration of its own. */
  public static async start(network: MachineNetwork, address: string): Promise<CurrentEngine> {
    await provideImages();
    const props = { name: 'engine', address, userData: '', image: 'current-docker' } as const;
    const engine = new CurrentEngine(await Machine.start(network, props));
    await engine.listen();
    return engine;
  }

  private readonly folder = mkdtempSync(join(tmpdir(), 'brokers-docker-config-'));

  private constructor(public readonly machine: Machine) {}

  /** Variables with which `docker` talks to this engine. No `DOCKER_HOST` names it. */
  public get environment(): NodeJS.ProcessEnv {
    return { DOCKER_CONFIG: this.folder, DOCKER_HOST: undefined, DOCKER_CONTEXT: undefined };
  }

  /** Runs a `docker` command that must succeed, and returns its standard output. */
  public async docker(...args: readonly string[]): Promise<string> {
    const { code, stdout, output } = await run('docker', args, {
      env: { ...process.env, ...this.environment },
    });
    if (code !== 0) throw new Error(`docker ${args.join(' ')} failed:\n${output}`);
    return stdout.trim();
  }

  /** Copies images from the engine of this machine. */
  public async load(...images: readonly string[]): Promise<void> {
    const copy = 'docker save "$@" | docker exec --interactive "$0" docker load';
    await must('sh', '-c', copy, this.machine.container, ...images);
  }

  public async restart(): Promise<void> {
    await this.machine.must('systemctl restart docker');
  }

  /** Removes the configuration. The machine goes with its network. */
  public remove(): void {
    rmSync(this.folder, { recursive: true });
  }

  private async listen(): Promise<void> {
    const { address } = this.machine;
    const authority = new Authority('engine');
    const [server, client] = [authority.issue('engine', `IP:${address}`), authority.issue('client', '')];
    authority.remove();
    await eventually('the engine starts', 60, () => this.machine.must('docker info'));
    await this.machine.put({
      '/etc/docker/ca.pem': authority.certificate,
      '/etc/docker/cert.pem': server.cert,
      '/etc/docker/key.pem': server.key,
    });
    const tls = '--tlscacert=/etc/docker/ca.pem --tlscert=/etc/docker/cert.pem --tlskey=/etc/docker/key.pem';
    await this.machine.must(
      `echo 'DOCKER_OPTS="--host=tcp://${address}:${PORT} --tlsverify ${tls}"' >/etc/default/docker`,
    );
    await this.restart();
    const files = Object.entries({ ca: authority.certificate, ...client }).map(([name, text]) => {
      writeFileSync(join(this.folder, name), text);
      return `${name}=${join(this.folder, name)}`;
    });
    await this.docker('context', 'create', CONTEXT, `--docker=host=tcp://${address}:${PORT},${files.join()}`);
    await this.docker('context', 'use', CONTEXT);
  }
}
