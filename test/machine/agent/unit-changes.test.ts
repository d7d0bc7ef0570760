import { findMovedDataFolder, unitChanges } from '../../../lib/machine/agent/unit-changes';
import { ContainerUnit, renderContainerUnit } from '../../../lib/machine/boot/systemd';
import { ContainerSettings } from '../../../lib/core/node/container-options';
import { FULL } from '../boot/container-units';

function changes(
  before: ContainerUnit,
  changed: Partial<ContainerSettings>,
  others: Partial<ContainerUnit> = {},
) {
  const settings = { ...FULL.settings, ...changed };
  return unitChanges(
    renderContainerUnit(before),
    renderContainerUnit({ ...FULL, settings, ...others }),
    settings,
  );
}

describe('two units differ by', () => {
  it.each<[readonly string[], Partial<ContainerSettings>, Partial<ContainerUnit>?]>([
    [['image'], { image: 'registry.example.com/app:2' }],
    [['memoryMiB'], { memoryMiB: 512 }],
    [['environment'], { environment: { MOTD: 'two words' } }],
    [['openFiles'], { openFiles: 4096 }],
    [['command'], { command: ['/opt/brokers/bin/start', 'it'] }],
    [['unit'], {}, { description: 'another app' }],
    // A change of the start order does not require a restart of this service.
    [[], {}, { after: ['other.service'] }],
  ])('%j', (names, settings, others = {}) => {
    expect(changes(FULL, settings, others)).toEqual(names);
  });

  it('their image if there was no unit, because the image may be missing', () => {
    expect(unitChanges('', renderContainerUnit(FULL), FULL.settings)).toEqual(['new', 'image']);
  });
});

describe('a unit of an earlier release, which has no label,', () => {
  const earlier = { ...FULL, labelled: false };

  it('keeps its container when it gets the label', () => {
    expect(changes(earlier, {})).toEqual([]);
  });

  it('distinguishes a new image from other changes', () => {
    expect(changes(earlier, { memoryMiB: 512 })).toEqual(['unit']);
    expect(changes(earlier, { image: FULL.settings.image.slice(0, -2) })).toEqual(['image']);
  });
});

it('keeps the container of a unit that gets an isolated client and a way to restore its image', () => {
  const before = renderContainerUnit(FULL).replace(/^(?:Unset)?Environment=.*\n/gm, '');
  const after = renderContainerUnit({
    ...FULL,
    restoreImage: ['/bin/restore', 'app:1'],
  });
  expect(after).toContain('\nExecStartPre=-/bin/restore app:1\n');
  expect(unitChanges(before, after, FULL.settings)).toEqual([]);
});

it('reports data that a container would look for in another folder', () => {
  const alone = renderContainerUnit(FULL);
  const beside = { ...FULL.settings, volumes: { '/var/lib/brokers/data/app/data': '/var/lib/rabbitmq' } };
  expect(findMovedDataFolder(alone, beside)).toBe('/var/lib/brokers/data/data');
  expect(findMovedDataFolder(alone, FULL.settings)).toBeUndefined();
  expect(findMovedDataFolder('', beside)).toBeUndefined();
});
