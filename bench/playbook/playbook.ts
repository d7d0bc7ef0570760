/** Runs `site.yml` against simulated servers. */
import { randomBytes } from 'node:crypto';
import { globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Servers } from '../../simulator/lib';
import { must } from '../command';
import { ROOT } from '../names';
import { ISide, Workload } from './side';

export class Playbook implements ISide {
  private readonly folder = mkdtempSync(join(tmpdir(), 'brokers-playbook-'));
  private readonly password = randomBytes(12).toString('hex');
  private readonly hosts: readonly string[];

  /** @param programs the folder of `ansible-playbook`, in an environment that also has Mitogen */
  public constructor(
    private readonly servers: Servers,
    private readonly programs: string,
    private readonly usesMitogen: boolean,
  ) {
    this.hosts = servers.machines.map(({ name }) => name);
    const inventory = servers.logins.map((login, index) => {
      const [user, address] = login.split('@');
      return `${this.hosts[index]} ansible_user=${user} ansible_host=${address}`;
    });
    this.write('hosts.ini', ['[brokers]', ...inventory, '[outdated]']);
    this.write('.erlang.cookie', [randomBytes(20).toString('hex')]);
    this.write('enabled_plugins', ['[rabbitmq_management,rabbitmq_prometheus].']);
  }

  public preview(workload: Workload): Promise<unknown> {
    return this.run(workload, '--check');
  }

  public deploy(workload: Workload): Promise<unknown> {
    return this.run(workload);
  }

  public readPassword(): Promise<string> {
    return Promise.resolve(this.password);
  }

  public remove(): void {
    rmSync(this.folder, { recursive: true });
  }

  private run(workload: Workload, ...options: readonly string[]): Promise<unknown> {
    const { folder, programs } = this;
    this.write('definitions.json', [JSON.stringify(this.define(workload))]);
    this.write('rabbitmq.conf', [
      'cluster_formation.peer_discovery_backend = classic_config',
      ...this.hosts.map(
        (host, index) => `cluster_formation.classic_config.nodes.${index + 1} = rabbit@${host}`,
      ),
      'cluster_partition_handling = pause_minority',
      `consumer_timeout = ${workload.consumerTimeout}`,
    ]);
    const mitogen = {
      ANSIBLE_STRATEGY: 'mitogen_linear',
      ANSIBLE_STRATEGY_PLUGINS: globSync(
        join(programs, '../lib/*/site-packages/ansible_mitogen/plugins/strategy'),
      ).join(),
    };
    const args = [
      '-i',
      join(folder, 'hosts.ini'),
      `--ssh-common-args=-F ${this.servers.sshConfig}`,
      `-efolder=${folder}`,
    ];
    return must(join(programs, 'ansible-playbook'), [...args, ...options, 'site.yml'], {
      cwd: join(ROOT, 'bench/playbook'),
      env: {
        LC_ALL: 'C.UTF-8',
        ANSIBLE_HOME: folder,
        ANSIBLE_SSH_CONTROL_PATH_DIR: folder,
        ...(this.usesMitogen && mitogen),
      },
    });
  }

  private define({ users, queues }: Workload): object {
    const durable = { vhost: '/', durable: true, auto_delete: false };
    return {
      users: users.map((name) => ({ name, password: this.password, tags: [] })),
      permissions: users.map((user) => ({ user, vhost: '/', configure: '.*', write: '.*', read: '.*' })),
      exchanges: [{ ...durable, name: 'events', type: 'topic', arguments: {} }],
      queues: queues.map((name) => ({ ...durable, name, arguments: { 'x-queue-type': 'quorum' } })),
      bindings: queues.map((name) => ({
        vhost: '/',
        source: 'events',
        destination: name,
        destination_type: 'queue',
        routing_key: name,
        arguments: {},
      })),
    };
  }

  private write(name: string, lines: readonly string[]): void {
    writeFileSync(join(this.folder, name), lines.join('\n') + (name === '.erlang.cookie' ? '' : '\n'));
  }
}
