import { differingOptions, movedData } from '../../../lib/alicloud/agent/unit-options';
import { renderContainerUnit } from '../../../lib/alicloud/boot/systemd';
import { service } from '../../docker/fixture';

type Unit = Parameters<typeof renderContainerUnit>[0];

const unit = (overrides: Partial<Unit['service']> = {}, others: Partial<Unit> = {}): string =>
  renderContainerUnit({
    name: 'app',
    description: 'an app',
    image: 'registry.example.com/app:1',
    service: { ...service(), ...overrides },
    entryPoint: '/opt/brokers/unpack',
    sharedDirectories: { '/etc/brokers': '/etc/brokers' },
    dataDirectory: '/data',
    ...others,
  });

describe('two units differ by', () => {
  it.each<[readonly string[], string]>([
    [['image'], unit({}, { image: 'registry.example.com/app:2' })],
    [['memory', 'memory-swap'], unit({ memoryMiB: 512 })],
    [['env'], unit({ environment: { MOTD: 'two words' } })],
    [['ulimit'], unit({ openFiles: 4096 })],
    [['command'], unit({ command: ['/opt/brokers/bin/start', 'it'] })],
    [['unit'], unit({}, { description: 'another app' })],
    // Another service that starts first is no reason to start this one again.
    [[], unit({}, { after: ['other.service'] })],
  ])('%j', (names, after) => {
    expect([...differingOptions(unit(), after)].sort()).toEqual([...names].sort());
  });

  it('their image where there was none, which the machine may lack', () => {
    expect(differingOptions('', unit())).toEqual(['new', 'image']);
  });
});

it('tells of data that a container would look for in another folder', () => {
  const volumes = [{ name: 'data', mountPath: '/var/lib/app' }];
  const alone = unit({ volumes }, { dataDirectory: '/var/lib/brokers/data' });
  const beside = unit({ volumes }, { dataDirectory: '/var/lib/brokers/data/app' });
  expect(movedData(alone, beside)).toBe('/var/lib/brokers/data/data');
  expect(movedData(alone, alone)).toBeUndefined();
  expect(movedData('', beside)).toBeUndefined();
});
