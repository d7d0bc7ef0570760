import { eventually, must, run } from '../../../scripts/command';
import { copyInto } from '../machines/copy-into';
import { MachineNetwork } from '../machines/network';
import { IDLE_URL } from './haproxy-configuration';

const CONFIGURATION = '/etc/balancer.cfg';
/** On each start, adds the extra addresses besides the one that the engine assigns, then runs HAProxy. */
const START = `for address; do ip address add "$address/32" dev eth0; done; exec haproxy -W -db -f ${CONFIGURATION}`;

/** An HAProxy container that listens on the addresses of a load balancer. */
export class BalancerContainer {
  /**
   * Starts the container, replacing any that an earlier process left behind.
   * @param image has HAProxy, `ip` and `wget`
   * @throws Error when an address is taken, or HAProxy rejects the configuration
   */
  public static async start(
    network: MachineNetwork,
    image: string,
    balancer: { readonly id: string; readonly addresses: readonly string[] },
    configuration: string,
  ): Promise<BalancerContainer> {
    const name = network.nameFor(balancer.id);
    const [first = '', ...others] = balancer.addresses;
    await run('docker', ['rm', '--force', '--volumes', name]);
    await must(
      'docker',
      'create',
      ...network.labels,
      `--name=${name}`,
      `--network=${network.name}`,
      `--ip=${first}`,
      '--cap-add=NET_ADMIN',
      '--entrypoint=sh',
      image,
      ...['-c', START, 'balancer', ...others],
    );
    await copyInto(name, { [CONFIGURATION]: configuration });
    await must('docker', 'start', name);
    // Wait until HAProxy runs. Before that, it would miss the signal to reload its configuration.
    await eventually(`the load balancer ${balancer.id} runs`, 30, () =>
      must('docker', 'exec', name, 'wget', '-q', '-O', '-', IDLE_URL),
    );
    return new BalancerContainer(name, balancer.addresses, configuration);
  }

  private constructor(
    private readonly name: string,
    public readonly addresses: readonly string[],
    private configuration: string,
  ) {}

  /** Applies a configuration without dropping connections. */
  public async configure(configuration: string): Promise<void> {
    if (configuration === this.configuration) return;
    await copyInto(this.name, { [CONFIGURATION]: configuration });
    await must('docker', 'kill', '--signal=USR2', this.name);
    this.configuration = configuration;
  }

  public async remove(): Promise<void> {
    await must('docker', 'rm', '--force', '--volumes', this.name);
  }
}
