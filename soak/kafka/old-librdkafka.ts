// Runs Debian 12's kcat and confluent-kafka, whose librdkafka 2.0.2 cannot log in to Kafka 4 with SCRAM.
import { CommandResult, run } from '../../scripts/command';
import { provideBase } from '../../test/e2e/support/test-images';
import { anotherBuild } from '../../test/e2e/support/another-build';

const INSTALL =
  'RUN apt-get update && apt-get install -y --no-install-recommends kcat python3-confluent-kafka';
/** Definitions for the programs that `python` runs. The first line of input has the client's settings. */
const PRELUDE = `
import json, sys, time
from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, ConfigResource, NewTopic
login = json.loads(input())
admin = AdminClient(login)
def done(futures): return [each.result(120) for each in futures.values()]
`;

/** Settings under their librdkafka names. */
export type ClientSettings = Readonly<Record<string, string>>;

/** Builds an image with both clients, and runs each call in a container of its own. */
export class OldLibrdkafka {
  /** @param folder a folder that the clients see under the same path, e.g. for a certificate */
  public constructor(
    private readonly image: string,
    private readonly folder: string,
  ) {}

  public async build(): Promise<void> {
    await anotherBuild(await provideBase('bookworm'), this.image, INSTALL);
  }

  /** Runs kcat with the arguments `words` and the standard input `input`. */
  public kcat(settings: ClientSettings, words: string, input = ''): Promise<CommandResult> {
    const file = Object.entries(settings)
      .map(([name, value]) => `${name}=${value}\n`)
      .join('');
    const script = `head -c ${file.length} >/tmp/login; exec timeout 120 kcat -F /tmp/login ${words}`;
    return this.run(['sh', '-c', script], file + input);
  }

  /** Runs `program`, and returns what it prints. @throws Error with its output when it fails */
  public async python(settings: ClientSettings, program: string): Promise<string> {
    const command = ['timeout', '300', 'python3', '-c', PRELUDE + program];
    const { code, stdout, output } = await this.run(command, `${JSON.stringify(settings)}\n`);
    if (code !== 0) throw new Error(output);
    return stdout.trim();
  }

  private run(command: readonly string[], input: string): Promise<CommandResult> {
    const options = ['--rm', '--interactive', '--network=host', `--volume=${this.folder}:${this.folder}:ro`];
    return run('docker', ['run', ...options, this.image, ...command], { input });
  }
}
