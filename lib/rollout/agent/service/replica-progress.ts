import { lastLine } from '../engine/engine';
import { DeclaredGroup } from '../request';
import { execScript } from './own-scripts';
import { Container } from './service-command';

const LIMIT_SECONDS = 15;

/** Asks a server how far the replicas have moved. Returns an empty string if it does not say. */
export async function describeProgress(
  { operator }: DeclaredGroup,
  server: Container | undefined,
): Promise<string> {
  if (operator?.progress === undefined || server === undefined) return '';
  const { code, stdout } = await execScript(server, operator.progress, {
    limitSeconds: LIMIT_SECONDS,
  });
  return code === 0 ? lastLine(stdout) : '';
}
