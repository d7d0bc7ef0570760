import { backupFoldersOf, mountProblemsIn } from '../../../lib/machine/agent/mounts';
import { DeclaredService } from '../../../lib/rollout/agent/request';

const problemsOf = (...fields: readonly string[]): readonly string[] =>
  mountProblemsIn(`${['/my data/shop', '/my data', ...fields].join('\t')}\n`).map(
    ({ text, fix }) => `${text}: ${fix}`,
  );

it.each(['fstab', 'unit', 'zfs', 'autofs', 'container'])(
  'accepts a disk that %s mounts at boot',
  (atBoot) => {
    expect(problemsOf('xfs', atBoot)).toEqual([]);
  },
);

it.each([
  ['ext4', 'nothing', 'which will not come back after a boot: add /my data to /etc/fstab'],
  ['nfs4', 'noauto', 'which will not come back after a boot: remove noauto'],
  [
    'ext4',
    'missing-device',
    'which will not come back after a boot: the line of /my data in /etc/fstab names',
  ],
  ['tmpfs', 'fstab', 'a tmpfs that a boot empties'],
  ['none', 'fstab', 'which /etc/fstab lists and which is not mounted'],
])('rejects a mount of type %s with %s', (type, atBoot, reason) => {
  expect(problemsOf(type, atBoot)).toEqual([
    expect.stringContaining(`/my data/shop is on the mount /my data, ${reason}`),
  ]);
});

it('finds the folder of backups among the folders of a host', () => {
  const service = (name: string, ...folders: readonly string[]) =>
    ({
      name,
      settings: { volumes: Object.fromEntries(folders.map((each) => [each, each])) },
    }) as DeclaredService;
  const services = [service('exporter', '/proc'), service('backup', '/etc/brokers/services/b', '/mnt/share')];
  expect(backupFoldersOf(services)).toEqual(['/mnt/share']);
});
