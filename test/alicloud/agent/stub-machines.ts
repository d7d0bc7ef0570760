import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Execution } from '../../../lib/alicloud/agent/api/cloud-assistant';
import { LIBRARY_FOLDER } from '../../../lib/core/folder';
import { MachineAgentService } from '../../../lib/machine/agent/machine';
import { LocalAssistant } from './local-assistant';

/** In a container, the stub of `timeout` answers in place of each product's command. */
const PROGRAMS = {
  'machine/journalctl': 'echo shutting down',
  'machine/systemctl': `[ "$MACHINE" = "$STOPPED" ] && echo ActiveState=inactive || echo ActiveState=active
    echo NRestarts=0; echo ExecMainStartTimestampMonotonic=0`,
  'machine/docker': `[ "$1" != image ] || exit 0
    [ "$MACHINE" != "$STOPPED" ] || exit 1
    [ "$1" = exec ] || exec echo now sha256:1 app:1
    case $* in *-node\\ backlogs*) exec echo '{ "largest": [] }' ;; esac
    until [ "\${1%status}" != "$1" ]; do shift; done
    shift
    PATH=$BOX/container:$PATH exec sh -a ${join(LIBRARY_FOLDER, 'core/node/node-status.sh')} "$@"`,
  'container/timeout': `echo "$name" >>"$BOX/questions"
    case $name in
      files) echo "$3" ;;
      ready) [ -z "$STOPPED" ] || ! echo "misses $STOPPED" >&2 ;;
      drift) echo queue a is missing ;;
      singleReplicas) echo {} ;;
      backup) echo '{ "newest": 60, "overdue": 9000000000, "failed": 0 }' ;;
    esac`,
};

/** Runs the agent's real scripts on this computer, with stubs of systemd, Docker and the products. */
export class StubMachines extends LocalAssistant {
  /** The instance id of each command. */
  public readonly asked: string[] = [];
  /** The instance whose services have exited. */
  public stopped = '';

  public constructor() {
    super();
    for (const [path, text] of Object.entries(PROGRAMS)) this.write(path, `#!/bin/sh\n${text}\n`);
    this.write('questions', '');
  }

  /** Gives an instance the units of `services`. */
  public install(id: string, services: readonly MachineAgentService[]): void {
    for (const { container, name } of services) this.write(`${id}/${container ?? name}.service`, '');
  }

  /** Counts the containers that have run a question. */
  public count(question: string): number {
    return readFileSync(join(this.box, 'questions'), 'utf8')
      .split('\n')
      .filter((line) => line === question).length;
  }

  public override run(id: string, name: string, script: string): Promise<Execution> {
    this.asked.push(id);
    const variables = `export BOX=${this.box} MACHINE=${id} STOPPED=${this.stopped} PATH="${this.box}/machine:$PATH"`;
    const folders = ['/etc/systemd/system', '/etc/brokers/services', '/run/brokers/started'];
    const own = join(this.box, id);
    const edits = folders.map((folder) => `-e s,${folder},${own},g`).join(' ');
    const local = script
      .replace(new RegExp(folders.join('|'), 'g'), own)
      .replace('| gzip -d)', `| gzip -d | sed ${edits})`);
    return super.run(id, name, `${variables}\n${local}`);
  }

  private write(path: string, text: string): void {
    mkdirSync(dirname(join(this.box, path)), { recursive: true });
    writeFileSync(join(this.box, path), text, { mode: 0o755 });
  }
}
