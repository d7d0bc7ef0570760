import { lastLine } from '../../agent/engine/engine';
import { HostStatus, ServiceReport } from '../../agent/health/host-status';
import { Questions } from '../../agent/health/status-query';
import { ContainerService } from '../../agent/service/container-service';

const ASK_SECONDS = 60;

/** Asks whether a service could stop now without loss, and changes nothing. */
export function createStopQuestion({ declared }: ContainerService): Questions {
  const { mayStop } = declared.operations;
  if (mayStop === undefined) return {};
  const command = ['env', 'ONLY_ASKING=1', ...mayStop];
  return { mayStop: { command, limitSeconds: ASK_SECONDS, when: 'current' } };
}

/** Returns the status of a service with its answer to that question. */
export function addStopAnswer({ status, answers: { mayStop } }: ServiceReport): HostStatus {
  const { problem, configuration, differing } = status;
  if (problem !== undefined || configuration === undefined || differing.length > 0) return status;
  if (mayStop === undefined || mayStop.code === 0) return { ...status, mayStop: true };
  return { ...status, mayStop: false, neededFor: lastLine(mayStop.stderr) };
}
