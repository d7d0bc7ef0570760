import { ContainerService } from '../agent/container-service';
import { AgentError, lastLine } from '../agent/engine';
import { ServiceStatus } from '../agent/service-status';

const ASK_SECONDS = 60;

/** Asks whether a service could stop now without loss, and changes nothing. */
export async function stopAnswerOf({
  engine,
  container,
  declared,
}: ContainerService): Promise<Pick<ServiceStatus, 'mayStop' | 'neededFor'>> {
  const { mayStop } = declared.operations;
  if (mayStop === undefined) return { mayStop: true };
  const command = ['env', 'ONLY_ASKING=1', ...mayStop];
  try {
    const { code, stderr } = await engine.exec(container, command, { limitSeconds: ASK_SECONDS });
    return code === 0 ? { mayStop: true } : { mayStop: false, neededFor: lastLine(stderr) };
  } catch (error) {
    if (error instanceof AgentError) return { mayStop: false, neededFor: lastLine(error.message) };
    throw error;
  }
}
