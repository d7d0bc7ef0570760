import { ContainerSettings } from '../../lib/core/node/container-options';
import { AgentGroup } from '../../lib/docker/agent/request';
import { CommandResult, Engine } from '../../lib/rollout/agent/engine/engine';
import { service } from './fixture';

/** Settings of the container of `AGENT_GROUP`'s services. */
export const AGENT_SETTINGS: ContainerSettings = {
  image: 'sha256:1',
  command: ['start', 'it'],
  environment: { A: '1', B: '2' },
  capabilities: ['CHOWN'],
  volumes: { data: '/data' },
  healthCheck: service().healthCheck,
  stopTimeoutSeconds: 30,
  memoryMiB: 512,
  noNewPrivileges: true,
};

/** Two hosts with one service each. */
export const AGENT_GROUP: AgentGroup = {
  name: 'app',
  stack: 'stack',
  commandService: 'app',
  unpack: '',
  network: 'net',
  labels: { 'cdktf-brokers.stack': 'stack' },
  hosts: ['app-1', 'app-2'].map((name, index) => ({
    name,
    address: `172.29.0.1${index + 1}`,
    services: [
      {
        name: 'app',
        software: { kind: 'app', version: '1' },
        settings: AGENT_SETTINGS,
        files: [],
        scripts: [],
        secrets: [],
        operations: { ready: ['ready'], mayStop: ['may-stop'] },
      },
    ],
  })),
  readyTimeoutSeconds: 10,
};

/** An engine that responds from `answers`, by the start of each command, and records the commands. */
export class FakeEngine extends Engine {
  public readonly asked: string[] = [];
  /** Standard input of the commands that take one. */
  public readonly inputs: Buffer[] = [];

  public constructor(private readonly answers: (line: string) => Partial<CommandResult> | undefined) {
    super();
  }

  public override run(args: readonly string[], input?: string | Buffer): Promise<CommandResult> {
    const line = args.join(' ');
    if (input !== undefined) this.inputs.push(Buffer.from(input));
    this.asked.push(line);
    return Promise.resolve({ code: 0, stdout: '', stderr: '', ...this.answers(line) });
  }

  /** The recorded commands that begin with `word`. */
  public with(word: string): readonly string[] {
    return this.asked.filter((line) => line.startsWith(`${word} `));
  }
}
