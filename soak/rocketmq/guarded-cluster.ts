import { afterAll, beforeAll, expect } from 'vitest';
import { CommandResult, eventually, must, run } from '../../scripts/command';
import type { GuardedRocketMqSettings } from '../../test/e2e/apps/rocketmq-guarded';
import { Deployment } from '../../test/e2e/support/deployment';
import { joinLines } from '../../test/e2e/support/terraform-output';
import { buildFrugalImage } from '../../test/e2e/rocketmq/frugal-servers';
import { expectSameLog } from './log';
import { ask, NODE, request, storedIn, untilAllServe, whichever } from '../../test/e2e/rocketmq/servers';
import { expectWaitingKept } from './waiting';

/** Empties a disk. */
export const LOSE_DISK = 'find . -mindepth 1 -delete';
/** Erases the last few dozen messages, as a power cut does. The log is one small file. */
export const LOSE_END = `python3 -c "
import os
with open('store/commitlog/' + 20 * '0', 'r+b') as file:
  end = len(file.read(1 << 24).rstrip(bytes(1)))
  file.seek(end - 8000)
  file.write(bytes(8000))"`;

/** Sends messages to queue 0 of `orders` until one is rejected, and prints how many were confirmed. */
const SEND = `
import os, sys
sys.path.insert(0, '/opt/brokers/bin')
import rocketmq_remoting as remoting
own = remoting.members(os.environ['BROKER_GROUP'])[remoting.HOST]
fields = {'producerGroup': 'test', 'topic': 'orders', 'defaultTopic': 'TBW102', 'defaultTopicQueueNums': 1,
  'queueId': 0, 'sysFlag': 0, 'bornTimestamp': 1, 'flag': 0, 'properties': ''}
count, size = map(int, sys.argv[1:])
sent = 0
while sent < count and not remoting.ask(own, 10, fields, os.urandom(size), True, 20)[0]['code']:
  sent += 1
print(sent)
`;

/** A deployed cluster of the app `rocketmq-guarded`, which lives as long as the tests of its file. */
export class GuardedCluster {
  public readonly deployment: Deployment<GuardedRocketMqSettings>;
  public readonly image: string;
  /** Containers of the two brokers of the first group. */
  public readonly brokers: readonly [string, string];

  /**
   * @param firstProxy whether the first host runs a working proxy. The other proxies only listen on their
   * ports
   */
  public constructor(
    private readonly settings: Omit<GuardedRocketMqSettings, 'image'>,
    { firstProxy = false } = {},
  ) {
    this.image = `${settings.prefix}:brief`;
    this.brokers = [this.container(1, 'broker-a'), this.container(2, 'broker-a')];
    this.deployment = new Deployment({ ...settings, image: this.image }, 'rocketmq-guarded');
    beforeAll(async () => {
      await buildFrugalImage(this.image, {
        idleProxies: true,
        except: firstProxy ? `${settings.prefix}-mq-1` : '',
      });
      await this.deployment.mustApply();
    });
    afterAll(async () => {
      await this.deployment.remove();
      await run('docker', ['rmi', this.image]);
    });
  }

  public container(host: number, service: string): string {
    return `${this.settings.prefix}-mq-${host}-${service}`;
  }

  /** Returns the container names of the first group's master and slave. */
  public async roles(): Promise<readonly [master: string, slave: string]> {
    const master = await whichever(this.brokers, 'master of')(0);
    return [master, this.brokers.find((broker) => broker !== master) ?? ''];
  }

  /** Returns how many of `count` messages the broker in a container confirms. */
  public async send(broker: string, count: number, bytes = 100): Promise<number> {
    return Number(await must('docker', 'exec', broker, 'python3', '-Bc', SEND, `${count}`, `${bytes}`));
  }

  /** Sends 100 messages that the master confirms, and returns how many the group then has. */
  public async fill(): Promise<number> {
    const [master] = await this.roles();
    const before = await storedIn(master, 'orders', 1);
    expect(await this.send(master, 100)).toBe(100);
    return before + 100;
  }

  /** Runs a shell script in the data folder of a container, which may be stopped. */
  public onDisk(container: string, script: string): Promise<string> {
    const options = ['--rm', '--network=none', `--volumes-from=${container}`, '--entrypoint=sh'];
    return must('docker', 'run', ...options, this.image, '-c', `cd /var/lib/rocketmq && ${script}`);
  }

  /**
   * Starts all servers, and runs the commands that they recommend until they are healthy. Returns these
   * actions.
   */
  public async recover(): Promise<readonly string[]> {
    const servers = (await this.deployment.leftovers()).filter((name) =>
      /-(name-server|broker-a)$/.test(name),
    );
    await must('docker', 'start', ...servers);
    const followed = new Set<string>();
    const serves = async (server: string): Promise<true> => {
      const { code, output } = await run('docker', ['exec', server, NODE, 'ready', '--wait', '8']);
      if (code === 0) return true;
      const action = /run \/opt\/brokers\/bin\/rocketmq-node (\w+)$/.exec(output.trim())?.[1];
      if (action !== undefined && (await ask(server, action)).code === 0) followed.add(action);
      throw new Error(output);
    };
    await Promise.all(
      servers.map((server) => eventually(`${server} serves`, 120, () => serves(server), 1000)),
    );
    return [...followed];
  }

  /** Expects that both brokers have the same log, and deliver `count` messages. */
  public async expectKept(count: number): Promise<void> {
    const [master] = await this.roles();
    await expect.poll(() => storedIn(master, 'orders', 1), { timeout: 20_000 }).toBe(count);
    expect(await this.send(master, 1)).toBe(1);
    await expectSameLog(this.brokers);
  }

  /**
   * Expects that the messages waiting inside the brokers survive `work`. Needs `waiting` and `firstProxy`.
   */
  public async expectWaitingKept(change: string, work: () => Promise<unknown>): Promise<void> {
    const { endpoint, password } = await this.deployment.outputs<{ endpoint: string; password: string }>();
    await expectWaitingKept(change, { endpoint, user: 'administrator', password }, async () => {
      await work();
      await untilAllServe(this.brokers, 180);
    });
  }

  /** Waits until a server is unhealthy for a reason that contains `words`, and returns that reason. */
  public reason(container: string, words: string): Promise<string> {
    const told = async (): Promise<string> => {
      const { output } = await ask(container, 'ready');
      if (!output.includes(words)) throw new Error(output);
      return output.trim();
    };
    return eventually(`${container} says ${words}`, 90, told, 1000);
  }

  /** Runs a command of `cdktf-brokers`, expects it to succeed, and returns its output. */
  public async command(...words: readonly string[]): Promise<string> {
    const { code, output } = await this.deployment.brokers(...words);
    expect(code, output).toBe(0);
    return output;
  }

  /** Returns what `connect` prints for a user, without the second host, whose proxy may be idle. */
  public async connect(user: string, format: string): Promise<string> {
    const printed = await this.command(
      'connect',
      `${this.settings.prefix}-mq`,
      '--user',
      user,
      '--as',
      format,
    );
    return printed.replace(/;[\d.]+:\d+$/m, '');
  }

  /** Deploys with changed settings. The output has no line breaks. */
  public async deploy(changes: Partial<GuardedRocketMqSettings>): Promise<CommandResult> {
    this.deployment.change(changes);
    const result = await this.deployment.apply();
    return { ...result, output: joinLines(result.output) };
  }
}

/** Returns the JSON with which the broker in a container answers a request. */
export async function tableOf(broker: string, code: number, fields: object = {}): Promise<unknown> {
  const [, body] = await request(broker, code, fields);
  return JSON.parse(body.replace(/([{,])(\d+):/g, '$1"$2":'));
}
