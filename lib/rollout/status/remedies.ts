import { Remedies, RemedyStep } from '../../core/model/product/remedy';
import { AccessCause } from '../agent/access-problem';

const LOGS = 'logs {host}';
const RESTART = 'restart {host}';
const step = (text: string, next: string): readonly RemedyStep[] => [{ text, next }];

/** What helps with the causes that any product can have. The most urgent comes last. */
export const COMMON_REMEDIES: Remedies = {
  waiting: step('{hosts} waits for other hosts. If that lasts, read its log', LOGS),
  'writes-rejected': step('To see why writes fail, read the log of {hosts}', LOGS),
  unknown: step('To see why {hosts} is unhealthy, read its log', LOGS),
  network: step(
    'All hosts of {cluster} are running, but some cannot reach each other. Check the network and the firewall ' +
      'rules between them. The cluster then recovers by itself. To check that',
    'status',
  ),
  starting: step('{hosts} is still starting or catching up. To see its progress', LOGS),
  drift: step('Settings that were changed by hand may be what stops the writes. To revert them', 'repair'),
  configuration: step('Change the code as the reason of {hosts} says, and deploy', 'deploy'),
  'disk-full': step('Enlarge the disk of {hosts} or keep less data, and deploy', 'deploy'),
  crashing: step('A service on {hosts} fails at each start. To see why', LOGS),
  'only-replica': step(
    'No other host is known to have the data of {hosts}, so leave it running until you have read its log',
    LOGS,
  ),
  'needs-restart': step('To restart {hosts}', RESTART),
  unresponsive: step('A service on {hosts} is running, but does not answer. To restart it', RESTART),
  'needs-recovery': step(
    '{cluster} cannot continue by itself. Bring back any missing disk. Otherwise this says what may be lost, ' +
      'and asks before it continues',
    'recover {cluster}',
  ),
  'restore-unfinished': step(
    'A restore of {cluster} has not finished. Unless it is still running, repeat it with the same options',
    'restore {cluster}',
  ),
  'disk-rolled-back': step('To start {hosts} after the rollback of a data disk', 'admit {cluster}'),
  survivor: step(
    'Only if the other machines are gone for good and you have no spares, continue on {hosts} alone',
    'recover {host}',
  ),
  'host-stopped': step('To start the stopped services', RESTART),
  // Unlike `restart`, this takes the groups in the right order, and stops nothing that is running.
  stopped: step('To start the stopped services', 'repair'),
  missing: step('To start or recreate the missing services of {hosts}', 'deploy'),
  'host-unreachable': [
    { text: 'If you cannot bring {hosts} back, replace its machine', next: 'replace {host}' },
    { text: 'Once {hosts} can be reached again, start whatever has not started by itself', next: 'deploy' },
  ],
  unreachable: step('Bring back or replace {hosts}, which cannot be reached. Then deploy', 'deploy'),
  'certificate-expired': step(
    'Renew the expired certificate of {cluster}, and restart nothing before that. Then deploy',
    'deploy',
  ),
};

/** Replaces the remedy for `network` while the hosts may know other members than the code declares. */
export const NETWORK_DURING_CHANGE = step(
  'Some hosts of {cluster} cannot reach all members. An unfinished change of the hosts can cause that. ' +
    'Otherwise check the network and the firewall rules between them. To finish the change',
  'deploy',
);

const checkAgain = (fix: string): readonly RemedyStep[] => step(`${fix}. Then check again`, 'status');

/** What helps if this computer cannot ask a host. */
export const ACCESS_REMEDIES: Readonly<Record<AccessCause, readonly RemedyStep[]>> = {
  'cloud-denied': step(
    'Use credentials that may run commands on the machines. To print the RAM policy',
    'policy',
  ),
  'cloud-credentials': checkAgain('Set or renew your Alibaba Cloud credentials'),
  'cloud-quota': checkAgain("Raise Cloud Assistant's daily quota in Quota Center, or wait until tomorrow"),
  'cloud-throttled': checkAgain('Wait a few minutes, or pause other jobs that call the API of this account'),
  'cloud-unavailable': checkAgain("Check this computer's connection to Alibaba Cloud, or wait for its API"),
  'cloud-rejected': checkAgain("Look up the error code in Alibaba Cloud's API reference, and fix its cause"),
  'ssh-key': checkAgain('Load an SSH key that the servers accept'),
  'ssh-host-key': checkAgain('Verify the host keys, and add them to your known_hosts file'),
  'ssh-sudo': checkAgain('Log in as root, or as a user who can run sudo without a password or a terminal'),
  'ssh-login': checkAgain('Fix the SSH login as described above'),
  'docker-access': checkAgain('Make docker ps work for this user, for example by joining the group docker'),
};

/** Causes that others can explain. Each is hidden by those before it, and by any cause that is not listed. */
export const EFFECTS: readonly string[] = ['starting', 'network', 'unknown', 'writes-rejected', 'waiting'];
