import { Engine } from '../../rollout/agent/engine/engine';
import { describeSshForwarding, PageRoute, readPort } from '../../rollout/operator/connect/port-forwarding';
import { isOnThisComputer, LOCAL_NAMES, readEngineUrl } from './engine-url';

/** Says how to get to `url`, which is valid on the engine's machine. */
export async function findPageRoute(engine: Pick<Engine, 'run'>, url: URL): Promise<PageRoute> {
  const engineUrl = await readEngineUrl(engine);
  if (engineUrl !== undefined && !isOnThisComputer(engineUrl)) {
    const { protocol, username, hostname, port } = engineUrl;
    const destination = (username && `${decodeURIComponent(username)}@`) + hostname.replace(/[[\]]/g, '');
    const target = [...(protocol === 'ssh:' && port !== '' ? ['-p', port] : []), destination];
    return { url, ...describeSshForwarding(target, readPort(url), url.hostname) };
  }
  if (LOCAL_NAMES.includes(url.hostname)) return {};
  return {
    note:
      "A container's address can be reached only from the Linux machine that runs the engine.\n" +
      'With Docker Desktop or rootless Docker, publish the port with platform.publish in TypeScript.',
  };
}
