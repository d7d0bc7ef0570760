import { nodeScript } from '../../lib/core/node/script';
import { DockerCommand } from '../../lib/rollout/agent/engine/docker-command';
import { copyInto } from '../../lib/rollout/agent/files/copies';
import { CommandResult, must, run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';

const HOST = { ROLE: 'server', ADDRESS: '127.0.0.1', PRIMARY_NAME: 'cache' };
/** The configuration line that admits the node scripts. */
export const LOGIN = 'user inner on nopass ~* &* +@all';
/** Starts a server with `/etc/server.conf`, and waits until it has loaded its data. */
export const SERVER =
  'valkey-server /etc/server.conf --daemonize yes && until valkey-cli dbsize | grep -qx "[0-9]*"; do sleep 0.1; done';

interface ValkeyContainer {
  readonly shell: (code: string) => Promise<CommandResult>;
  /** Runs code that must succeed, and returns its output. */
  readonly output: (code: string) => Promise<string>;
}

/** Runs an idle Valkey container without a network during the tests of a file, with these scripts and files. */
export function useValkeyContainer(
  subject: string,
  scripts: readonly string[],
  files: Readonly<Record<string, string>>,
): ValkeyContainer {
  const name = `e2e-valkey-${subject}-${process.pid}`;
  beforeAll(async () => {
    const variables = Object.entries(HOST).map((pair) => `--env=${pair.join('=')}`);
    const options = ['--init', '--network=none', '--entrypoint=sleep', `--name=${name}`, ...variables];
    await must('docker', 'run', '--detach', ...options, engineImages().valkey, '1800');
    const installed = [
      'valkey-common',
      'valkey-rules',
      'valkey-kept',
      'valkey-sync',
      'valkey-fits',
      ...scripts,
    ].map(nodeScript);
    const all = {
      ...Object.fromEntries(installed.map((script) => [`/opt/brokers/bin/${script.name}`, script.text])),
      '/etc/brokers/manifest': '',
      '/etc/brokers/secrets/inner-password': 'any',
      '/etc/valkey/members': 'cache-1 127.0.0.1\n',
      ...files,
    };
    const copies = Object.entries(all).map(([to, text]) => ({ to, text, mode: 0o755 }));
    await copyInto(new DockerCommand(), name, copies);
  });
  afterAll(() => run('docker', ['rm', '--force', '--volumes', name]));

  const shell = (code: string): Promise<CommandResult> =>
    run('docker', ['exec', name, 'timeout', '120', 'bash', '-ec', `PATH+=:/opt/brokers/bin; ${code}`]);
  return {
    shell,
    output: async (code) => {
      const result = await shell(code);
      expect(result.code, result.output).toBe(0);
      return result.stdout.trim();
    },
  };
}
