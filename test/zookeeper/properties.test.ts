import { ZooKeeperEnsembleProps } from '../../lib/zookeeper';
import { errorOf } from '../error-of';
import { made } from './ensemble-fixture';

describe('the properties of a ZooKeeperEnsemble', () => {
  it('pass where they say what the library sets, and change no file', () => {
    const extraLines = ['forceSync=yes', 'skipACL=no', 'clientPortAddress=0.0.0.0', 'peerType=participant'];
    const { file, warnings } = made({ extraLines });
    expect(file('zoo.cfg')).toBe(made().file('zoo.cfg'));
    expect(warnings()).toEqual([]);
  });

  it('are rejected all in one error', () => {
    const extraLines = [
      'dataDir=/data',
      'no property',
      'server.1=a:1:2',
      'tickTime=2s',
      'reconfigEnabled=false',
    ];
    const told = errorOf(() => made({ extraLines, settings: { '4lw.commands.whitelist': 'ruok' } }));
    expect(told.split('\n')).toEqual(
      ['6 problems', 'no property', 'dataDir', 'server.1', 'tickTime', 'add srvr', 'reconfigEnabled'].map(
        (text): unknown => expect.stringContaining(text),
      ),
    );
  });

  it('are all known as the library renders them', () => {
    expect(made({ extraLines: made().file('zoo.cfg').split('\n') }).warnings()).toEqual([]);
  });

  it.each<[Partial<ZooKeeperEnsembleProps>, string]>([
    [
      {
        settings: { maxClientCnxn: 5, 'zookeeper.snapCount': 9, jaasLoginRenew: 1, 'admin.serverPort': 1 },
      },
      ': maxClientCnxn (did you mean maxClientCnxns?), zookeeper.snapCount (did you mean snapCount?), jaasLoginRenew',
    ],
    [{ settings: { commitLogCount: 50 } }, 'ZooKeeper ignores less than 500'],
    [{ settings: { syncLimit: 2 } }, 'syncLimit is 2, which means 500 ms'],
    [{ settings: { initLimit: 10, syncLimit: 20 } }, 'initLimit is 10, which means 2500 ms'],
    [
      { memoryMiB: 1024 },
      'exhaust the heap of 512 MiB on all members: set memoryMiB to 2012, or jute.maxbuffer to 357913',
    ],
    [{ settings: { 'jute.maxbuffer': 4_194_304 } }, 'set memoryMiB to 8000'],
  ])('cause a warning with %j', (props, text) => {
    expect(made(props).warnings()).toEqual([expect.stringContaining(text)]);
  });

  it.each<Partial<ZooKeeperEnsembleProps>>([
    { memoryMiB: 2012 },
    { memoryMiB: 1024, settings: { 'jute.maxbuffer': 357_913 } },
    { memoryMiB: 8000, settings: { 'jute.maxbuffer': 4_194_304 } },
    { settings: { tickTime: 2000, initLimit: 10, syncLimit: 2 } },
  ])('cause no warning with %j', (props) => {
    expect(made(props).warnings()).toEqual([]);
  });

  it('tell a deploy which of those that keep data are left out', () => {
    const { file } = made({ settings: { extendedTypesEnabled: false, 'autopurge.purgeInterval': 0 } });
    expect(JSON.parse(file('ensemble.json'))).toHaveProperty('omitted', {
      'autopurge.snapRetainCount': '5',
      emulate353TTLNodes: 'false',
    });
  });
});
