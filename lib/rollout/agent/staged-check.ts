/** Lets a running service check its new files, which lie beside the installed ones for that time. */
import { Command, SCRIPTS_DIRECTORY, SECRETS_DIRECTORY, ServiceOperations } from '../../core/model/service';

/** Container folders for files that await their check: as delivered, and rendered with secrets. */
export const STAGED = '/etc/brokers/staged';
export const RENDERED = '/run/brokers/staged';
/** Adds the secrets that a machine has fetched itself, which no request has. */
const STAGE_FETCHED_SECRETS = `mkdir -p -m 700 ${STAGED}${SECRETS_DIRECTORY}
  for secret in ${SECRETS_DIRECTORY}/*; do
    [ ! -f "$secret" ] || [ -e "${STAGED}$secret" ] || cp -p "$secret" "${STAGED}$secret"
  done`;
/** Renders the declared files beside the installed ones, until the shell ends. */
const RENDER_STAGED = `trap 'rm -rf ${STAGED} ${RENDERED}' EXIT
  rm -rf ${RENDERED}
  ${STAGE_FETCHED_SECRETS}
  ${STAGED}${SCRIPTS_DIRECTORY}/install-files --into ${RENDERED} ${STAGED} >/dev/null || exit`;

/**
 * Returns the command that checks the files below `STAGED`, or nothing where the service checks none.
 * @param name `upgrade` for another image, whose files the running software cannot judge
 */
export function stagedCheck(operations: ServiceOperations, name: 'check' | 'upgrade'): Command | undefined {
  const { certificates, [name]: words } = operations;
  const ofSoftware =
    name === 'upgrade' ? `STAGED_FILES=${RENDERED} "$@"` : `${STAGED}"$@" ${RENDERED} >/dev/null`;
  const lines = [
    ...(certificates === undefined ? [] : [`${STAGED}${certificates.join(' ')} check ${RENDERED} || exit`]),
    ...(words === undefined ? [] : [ofSoftware]),
  ];
  return lines.length === 0
    ? undefined
    : ['sh', '-c', [RENDER_STAGED, ...lines].join('\n'), name, ...(words ?? [])];
}
