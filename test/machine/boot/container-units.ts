import { ContainerUnit } from '../../../lib/machine/boot/systemd';

/** A minimal unit. */
export const SMALL: ContainerUnit = {
  name: 'proxy',
  description: 'proxy 3.0 of proxy-1',
  labelled: false,
  settings: {
    image: 'registry.example.com/brokers/proxy:3.0',
    command: ['/opt/brokers/bin/proxy-entrypoint'],
    environment: {},
    capabilities: [],
    volumes: {},
    healthCheck: {
      command: ['/opt/brokers/bin/proxy-check', '8405'],
      intervalSeconds: 5,
      timeoutSeconds: 3,
      retries: 3,
      startPeriodSeconds: 30,
    },
    stopTimeoutSeconds: 15,
    noNewPrivileges: true,
  },
  entryPoint: '/opt/brokers/unpack',
};

/** A unit with every option, and arguments that systemd would change if they were not quoted. */
export const FULL: ContainerUnit = {
  ...SMALL,
  name: 'rabbitmq',
  description: 'rabbitmq 4.0 of rabbitmq-1',
  labelled: true,
  settings: {
    ...SMALL.settings,
    command: ['/opt/brokers/bin/start', '--name', 'two words', '', ';', '100%', '$HOME', '${HOME}'],
    environment: {
      ERL_MAX_PORTS: '65536',
      OPTIONS: '+P 1048576 "quoted" \'single\' \\ back',
      LINES: 'a\nb\tc',
    },
    capabilities: ['CHOWN', 'SETUID'],
    volumes: {
      '/etc/brokers': '/etc/brokers',
      '/opt/brokers': '/opt/brokers',
      '/var/lib/brokers/data/data': '/var/lib/rabbitmq',
      '/var/lib/brokers/data/log': '/var/log/rabbitmq',
    },
    healthCheck: { ...SMALL.settings.healthCheck, command: ['/opt/brokers/bin/check', "it's", '$HOME'] },
    memoryMiB: 2048,
    openFiles: 65_536,
  },
  before: ['/opt/brokers/host/prepare'],
};
