import { keepingLast } from '../core/model/last-answer';
import { FileSpec, PortSpec, SCRIPTS_DIRECTORY, ServiceSecret, ServiceSpec } from '../core/model/service';
import { nodeScript } from '../core/node/script';
import { answersUnlessChosen, requiredFlag, UpgradeAnswer, upgradeAnswers } from './upgrades';
import { RabbitMqVersion } from './version';
import { defined } from '../core/model/options';
import { BOOT_FAILURES } from './boot-failures';

/** Names the software, the one service of a host, its unit and its container. */
export const RABBITMQ_KIND = 'rabbitmq';

const SCRIPTS = [
  'install-files',
  'rabbitmq-check',
  'rabbitmq-cli',
  'rabbitmq-declared',
  'rabbitmq-describe',
  'rabbitmq-drain',
  'rabbitmq-entrypoint',
  'rabbitmq-eval',
  'rabbitmq-health',
  'rabbitmq-joined',
  'rabbitmq-leave',
  'rabbitmq-may-stop',
  'rabbitmq-members',
  'rabbitmq-ready',
  'rabbitmq-redact',
  'rabbitmq-release',
  'rabbitmq-reload',
  'rabbitmq-settle',
  'rabbitmq-streams',
  'rabbitmq-upgrade-check',
];

/** Parts that the service of a broker is made from. */
export interface BrokerService {
  readonly version: RabbitMqVersion;
  /** Setting that would choose the version, where nobody has. */
  readonly versionSetting?: string;
  readonly files: readonly FileSpec[];
  readonly secrets: readonly ServiceSecret[];
  readonly ports: readonly PortSpec[];
  readonly memoryMiB?: number;
  readonly openFiles?: number;
}

/** A broker as the service of host `hostName`, which is a part of its Erlang name. */
export function brokerService(hostName: string, broker: BrokerService): ServiceSpec {
  const { version, versionSetting: setting, files, secrets, ports, memoryMiB, openFiles } = broker;
  return {
    name: RABBITMQ_KIND,
    software: {
      kind: RABBITMQ_KIND,
      label: 'RabbitMQ',
      look: 'broker',
      version: version.line,
      versionIsChecked: true,
    },
    command: [`${SCRIPTS_DIRECTORY}/rabbitmq-entrypoint`],
    // The version is a trait of the container: while one after the other is made anew, each is held to its own.
    environment: {
      RABBITMQ_NODENAME: `rabbit@${hostName}`,
      DECLARED_VERSION: version.toString(),
      ...defined({ REQUIRED_FLAG: requiredFlag(version.line) }),
    },
    // The entry point hands files to the broker's user and then becomes it. The container's init, which is root, passes
    // the signal to stop on to that user.
    capabilities: ['CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'KILL', 'SETGID', 'SETUID'],
    volumes: [{ name: 'data', mountPath: '/var/lib/rabbitmq' }],
    healthCheck: {
      command: [`${SCRIPTS_DIRECTORY}/rabbitmq-health`],
      intervalSeconds: 30,
      timeoutSeconds: 3,
      retries: 3,
      startPeriodSeconds: 60,
    },
    stopTimeoutSeconds: 60,
    ...defined({ memoryMiB, openFiles }),
    files,
    scripts: SCRIPTS.map(nodeScript),
    secrets,
    ports,
    operations: {
      ready: [`${SCRIPTS_DIRECTORY}/rabbitmq-ready`],
      mayStop: [`${SCRIPTS_DIRECTORY}/rabbitmq-may-stop`],
      beforeStop: [`${SCRIPTS_DIRECTORY}/rabbitmq-drain`],
      check: [`${SCRIPTS_DIRECTORY}/rabbitmq-check`, version.toString()],
      upgrade: [
        `${SCRIPTS_DIRECTORY}/rabbitmq-upgrade-check`,
        version.toString(),
        ...(setting === undefined ? [] : answersUnlessChosen(version.line, setting).map(argumentOf)),
        ...upgradeArguments(version.toString()),
      ],
      reload: [`${SCRIPTS_DIRECTORY}/rabbitmq-reload`],
      describe: [`${SCRIPTS_DIRECTORY}/rabbitmq-describe`],
      // Somewhat more than the limits within the commands. An import of many queues takes long.
      limitSeconds: { reload: 960, beforeStop: 600 },
      failures: BOOT_FAILURES,
    },
  };
}

/** Answers of `rabbitmq-upgrade-check` to each release that may run. Every node of a cluster has the same. */
export const upgradeArguments = keepingLast((version: string): readonly string[] =>
  upgradeAnswers(version).map(argumentOf),
);

function argumentOf({ from, answer }: UpgradeAnswer): string {
  return typeof answer === 'string' ? `${from}=${answer}` : `${from}:${answer.join(',')}`;
}
