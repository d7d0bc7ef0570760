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
