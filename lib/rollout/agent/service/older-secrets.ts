/** Keeps a restored or older state from putting an earlier password back. */
import {
  listNewer,
  parseSecretTimes,
  SECRET_TIMES_PATH,
  SecretTimes,
} from '../../../core/model/secrets/secret-times';
import { SECRETS_DIRECTORY } from '../../../core/model/hosts/service';
import { AgentError } from '../agent-error';
import { DeclaredService } from '../request';
import { Container, describeFailure } from './service-command';

/** Reads when the generated secrets of a running container got their values. */
export async function readSecretTimes({ engine, container }: Container): Promise<SecretTimes> {
  const answer = await engine.exec(container, ['sh', '-c', '[ ! -e "$0" ] || cat "$0"', SECRET_TIMES_PATH]);
  if (answer.code !== 0)
    throw new AgentError(`cannot read the times of its secrets: ${describeFailure(answer)}`);
  return parseSecretTimes(answer.stdout);
}

/**
 * @param differing the paths that the container does not have as declared
 * @throws AgentError if it has a newer value of a generated secret than the state
 */
export async function assertNoOlderSecret(service: Container, differing: ReadonlySet<string>): Promise<void> {
  const isAnyReplaced = service.declared.secrets.some(({ name }) =>
    differing.has(`${SECRETS_DIRECTORY}/${name}`),
  );
  if (differing.has(SECRET_TIMES_PATH) && isAnyReplaced)
    assertNoOlderTimes(service.declared, await readSecretTimes(service));
}

/**
 * @param held the times of the secrets that are about to be replaced
 * @throws AgentError if one of them is later than that of the state
 */
export function assertNoOlderTimes(
  { secretTimes = '' }: Pick<DeclaredService, 'secretTimes'>,
  held: SecretTimes,
): void {
  const older = listNewer(held, parseSecretTimes(secretTimes));
  if (older.length === 0) return;
  throw new AgentError(
    `the Terraform state has an older value of ${older.join(', ')} than the hosts, so an old secret would work ` +
      'again. Deploy with the newest state. If that is lost, npx cdktf-brokers adopt takes the passwords of a ' +
      'stack from its running hosts. Run npx cdktf-brokers rotate for any secret that is then still named here',
  );
}
