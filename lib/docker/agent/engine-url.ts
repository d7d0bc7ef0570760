import { Engine } from '../../rollout/agent/engine/engine';
import { LOOPBACK } from '../../rollout/operator/connect/port-forwarding';

export const LOCAL_NAMES: readonly string[] = ['', 'localhost', LOOPBACK, '[::1]'];

/** Returns the engine's address as in `DOCKER_HOST`, if the client reports one. */
export async function readEngineUrl(engine: Pick<Engine, 'run'>): Promise<URL | undefined> {
  const { stdout } = await engine.run(['context', 'inspect', '--format', '{{.Endpoints.docker.Host}}']);
  return URL.canParse(stdout) ? new URL(stdout) : undefined;
}

/** Whether the engine runs on this computer, or in a virtual machine on it. */
export function isOnThisComputer({ protocol, hostname }: URL): boolean {
  return protocol !== 'ssh:' && LOCAL_NAMES.includes(hostname);
}
