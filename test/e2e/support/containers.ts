import { spawn } from 'node:child_process';
import { must } from '../../../scripts/command';

/** A container as it is on the engine: another id is another container, another start a restart. */
export interface Container {
  readonly id: string;
  /** Id of its image. */
  readonly image: string;
  /** Milliseconds since 1970. */
  readonly startedAt: number;
  /** Its last end, likewise. Negative when it has never ended. */
  readonly stoppedAt: number;
}

/** Containers of these names, in their order. */
export async function containers(names: readonly string[]): Promise<Container[]> {
  const format = '{{.Id}} {{.Image}} {{.State.StartedAt}} {{.State.FinishedAt}}';
  const lines = (await must('docker', 'inspect', '--format', format, ...names)).split('\n');
  return lines.map((line) => {
    const [id = '', image = '', startedAt = '', stoppedAt = ''] = line.split(' ');
    return { id, image, startedAt: Date.parse(startedAt), stoppedAt: Date.parse(stoppedAt) };
  });
}

/** Lists the starts of `containers` during `work`, sorted. The engine keeps too few past events to ask later. */
export async function startsDuring(
  containers: readonly string[],
  work: () => Promise<unknown>,
): Promise<string[]> {
  const events = spawn('docker', ['events', '--filter=event=start', '--format={{.Actor.Attributes.name}}']);
  let started = '';
  events.stdout.setEncoding('utf8').on('data', (text: string) => (started += text));
  await work().finally(() => events.kill());
  return started
    .split('\n')
    .filter((name) => containers.includes(name))
    .sort();
}
