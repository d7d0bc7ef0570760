import { expect } from 'vitest';
import { GroupStatus } from '../../../lib/rollout/agent/health/group-status';
import { eventually, must } from '../../../scripts/command';
import { LifeCycle } from '../contract/contract';
import { step } from '../contract/step';

const SIGNAL_JAVA = 'kill -$0 $(grep -lsx java /proc/[0-9]*/comm | cut -d/ -f3)';

/** Sends a signal such as `STOP` to the Java server in a container. Fails if none runs. */
export function signalJava(container: string, signal: string): Promise<string> {
  return must('docker', 'exec', container, 'bash', '-c', SIGNAL_JAVA, signal);
}

/** Holds the server of the third host in its boot. @param suffix names its container, such as `3-broker` */
export function declareBootStep(life: LifeCycle, suffix: string): void {
  step('protection: names only the host whose server boots, and reports no drift', async () => {
    const { cluster } = life;
    const [container = '', host] = cluster.names(suffix, 3);
    await must('docker', 'restart', container);
    await eventually('the start of Java', 60, () => signalJava(container, 'STOP'));
    try {
      await eventually('the status of one host', 60, async () => {
        const { stdout } = await cluster.brokers('status', '--json');
        const [group] = (JSON.parse(stdout) as { groups: GroupStatus[] }).groups;
        const named = group?.hosts.filter(({ problem }) => problem !== undefined).map((each) => each.host);
        expect([group?.state, named, group?.drift], stdout).toEqual(['degraded', [host], undefined]);
        return true;
      });
    } finally {
      await signalJava(container, 'CONT');
    }
    await eventually('a healthy cluster', 180, () => cluster.succeeds('status'));
  });
}
