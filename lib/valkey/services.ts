import { describeProgram } from '../core/model/hosts/components';
import { HostAlias } from '../core/model/hosts/host';
import { programs, serverOf } from '../core/model/hosts/image-needs';
import { privateFile, readableFile, serverService } from '../core/model/hosts/server-service';
import { ChangeEffect, FileSpec, SCRIPTS_DIRECTORY, ServiceSpec } from '../core/model/hosts/service';
import { shownBySetting } from '../core/model/hosts/shown-parts';
import { tcpPort } from '../core/model/network/ports';
import { SecretForm } from '../core/model/secrets/secret-form';
import { ResolvedTls } from '../core/model/tls/tls';
import { listScripts } from '../core/node/archive';
import {
  clientCertificate,
  interNodeCertificate,
  ServedCertificate,
  withCertificates,
} from '../core/tls/served-certificate';
import { INNER_PASSWORD } from './config/common-lines';
import { renderLimits } from './config/limits';
import { failoverTimeoutOf } from './config/sentinel-conf';
import { renderUsersAcl } from './config/users-acl';
import { interNodePortOf, VALKEY_PORTS, ValkeyRole } from './ports';
import { NODE, VALKEY } from './product';
import { ReplicationSettings } from './settings';
import { Account } from './user';

const SENTINEL_MIB = 32;
/** A sentinel rewrites the password into its file without quotes. */
const INNER_PASSWORD_FORM: SecretForm = {
  pattern: '[A-Za-z0-9._~+/=-]+',
  rule: 'must consist of letters, digits and ._~+/=-',
};

/** Matches the log messages of a server that fails to start. */
const GIVES_UP = '(?<reason>(?:Aborting|Failed to load|Bad file format).*)';

const IMAGE_NEEDS = {
  ...serverOf('valkey', 'redis'),
  ...programs('timeout'),
  'valkey-server or redis-server': 'command -v valkey-server || command -v redis-server',
  'valkey-cli or redis-cli': 'command -v valkey-cli || command -v redis-cli',
  'find of GNU findutils': "find / -maxdepth 0 -printf ''",
};

/** Holds what all services of a replication have in common. */
export interface ValkeyGroup {
  readonly primaryName: string;
  readonly settings: ReplicationSettings;
  readonly hosts: readonly HostAlias[];
  readonly accounts: readonly Account[];
}

/**
 * Describes the container of a server or a sentinel.
 * @param conf text of its `valkey.conf` or `sentinel.conf`
 */
export function valkeyService(
  group: ValkeyGroup,
  role: ValkeyRole,
  host: HostAlias,
  conf: string,
): ServiceSpec {
  const { innerPassword, logFormat, memoryMiB, tls } = group.settings;
  const isServer = role === 'server';
  const ports = VALKEY_PORTS[role];
  const accounts = accountsOn(group, role);
  const members = group.hosts.map(({ name, address }) => `${name} ${address}\n`).join('');
  const confPath = `/etc/valkey/${isServer ? 'valkey' : 'sentinel'}.conf`;
  const service = serverService(VALKEY, group.settings, {
    name: role,
    software: { label: `Valkey ${role}` },
    stores: isServer ? 'replicas' : 'metadata',
    components: [describeProgram('Valkey', 'valkey-server')],
    imageNeeds: IMAGE_NEEDS,
    environment: { ROLE: role, ADDRESS: host.address, PRIMARY_NAME: group.primaryName },
    healthCheck: { command: ['/bin/bash', '-c', `exec 3<>/dev/tcp/127.0.0.1/${interNodePortOf(role, tls)}`] },
    // A primary waits up to 10 s for its replicas, and then flushes its file.
    stopTimeoutSeconds: 60,
    reservedMemoryMiB: isServer ? memoryMiB : SENTINEL_MIB,
    files: [
      shownBySetting(privateFile(confPath, conf, 'reload'), /^((?:sentinel )?\S+) (.*)$/gm),
      aclFile('users.acl', role, accounts, 'reload'),
      scriptsFile('members', members),
    ],
    restartCauseFiles: [confPath],
    scripts: listScripts('valkey'),
    secrets: [
      { name: INNER_PASSWORD, secret: innerPassword, form: INNER_PASSWORD_FORM, onChange: 'full-stop' },
      ...accounts.map(({ secret }) => secret),
    ],
    ports: [
      tcpPort(isServer ? 'valkey' : 'sentinel', tls === undefined ? ports.plain : ports.tls, 'clients'),
      ...(tls?.plain === true
        ? [tcpPort(`${isServer ? 'valkey' : 'sentinel'}-plain`, ports.plain, 'clients')]
        : []),
      tcpPort(isServer ? 'replication' : 'votes', interNodePortOf(role, tls), 'group'),
    ],
    operations: {
      status: [NODE, 'status'],
      ready: [NODE, 'ready'],
      mayStop: [NODE, 'may-stop'],
      remember: [NODE, 'remember'],
      restartCause: [NODE, 'restart-cause'],
      reload: [NODE, 'reload'],
      describe: [NODE, 'describe'],
      failures: [
        { pattern: String.raw`^>>> (?<reason>'.*'\n.*)$`, keyword: 'FATAL CONFIG', fatal: false },
        { pattern: logFormat === 'json' ? `"message":"${GIVES_UP}"\\}$` : `# ${GIVES_UP}$`, fatal: false },
      ],
    },
  });
  const whole = isServer ? withHandOver(service, group) : service;
  return tls === undefined ? whole : withCertificates(whole, host.address, pairsOf(role, host, tls));
}

function pairsOf(role: ValkeyRole, { address }: HostAlias, tls: ResolvedTls): readonly ServedCertificate[] {
  // A sentinel has no command that reads a certificate again.
  const onChange = role === 'server' ? 'reload' : 'restart';
  const path = '/etc/valkey/tls.pem';
  const shown = {
    ...clientCertificate(tls, [address]),
    path,
    onChange,
    ports: [VALKEY_PORTS[role].tls],
  } as const;
  if (tls.betweenNodes === undefined) return [shown];
  // Replicas and sentinels connect to the port of the clients, and get their certificate.
  const authority = [...new Set([tls.betweenNodes.authority, tls.authority ?? []].flat())].join('\n');
  return [
    { ...shown, authority, traits: ['mutual'] },
    interNodeCertificate({ ...tls.betweenNodes, authority }, { onChange, ports: [] }),
  ];
}

/** Lets a server test its changed files, repair its sentinel, and hand over before it stops. */
function withHandOver(server: ServiceSpec, group: ValkeyGroup): ServiceSpec {
  const { settings } = group;
  return {
    ...server,
    files: [
      ...server.files,
      scriptsFile('down-after', `${settings.downAfterMilliseconds}\n`),
      scriptsFile('failover-timeout', `${failoverTimeoutOf(settings)}\n`),
      scriptsFile('limits', renderLimits(settings)),
      aclFile('sentinel-users.acl', 'sentinel', accountsOn(group, 'sentinel'), 'none'),
    ],
    reports: [{ command: [`${SCRIPTS_DIRECTORY}/valkey-discarded`, 'metrics'], everySeconds: 10 }],
    operations: {
      ...server.operations,
      check: [NODE, 'check'],
      lostByRestart: [NODE, 'lost-by-restart'],
      progress: [NODE, 'progress'],
      leads: [NODE, 'leads'],
      beforeStop: [NODE, 'before-stop'],
    },
  };
}

function accountsOn({ accounts }: ValkeyGroup, role: ValkeyRole): readonly Account[] {
  return accounts.filter(({ rules }) => rules[role].length > 0);
}

/** Describes a file that only the scripts read. */
function scriptsFile(name: string, text: string): FileSpec {
  return readableFile(`/etc/valkey/${name}`, text, 'none');
}

/** A diff shows each user with its rules. */
function aclFile(
  name: string,
  role: ValkeyRole,
  accounts: readonly Account[],
  effect: ChangeEffect,
): FileSpec {
  const users = accounts.map(
    ({ name: user, rules }) => [`user ${user} of the ${role}s`, rules[role].join(' ')] as const,
  );
  const file = privateFile(`/etc/valkey/${name}`, renderUsersAcl(role, accounts), effect);
  return { ...file, isDeclarations: true, shownAs: Object.fromEntries(users) };
}
