import { Testing } from 'cdktf';
import { ValkeyVersion } from '../../lib/valkey';
import { errorOf } from '../error-of';
import { made } from './replication-fixture';

describe('a ValkeyReplication rejects', () => {
  it.each<[object, string]>([
    [{ hosts: 2 }, 'hosts must be 3 or more, since a new primary needs a replica'],
    [{ hosts: 10 }, 'hosts must be a whole number from 3 to 9, got 10'],
    [{ host: 3 }, 'got "host": did you mean hosts?'],
    [{ version: '8.1' }, 'version must be a ValkeyVersion'],
    [{ memoryMiB: 32 }, 'memoryMiB must be a whole number from 64'],
    [{ downAfterMilliseconds: 3 }, 'downAfterMilliseconds must be a whole number from 500'],
    [{ administrator: { password: 'hunter2' } }, 'administrator.password must be a Secret, got plain text'],
    [{ administrator: { name: 'inner' } }, 'is reserved for the servers'],
    [{ probePassword: 'hunter2' }, 'probePassword must be a Secret'],
    [{ tls: { certificate: 'server.pem', key: 'hunter2' } }, 'tls.key must be a Secret'],
    [{ extraLines: ['requirepass hunter2'] }, 'must not set requirepass: use addUser('],
    [{ extraLines: ['requirepass=hunter2'] }, 'a directive must begin with a name'],
    [{ extraLines: ['"requirepass" hunter2'] }, 'a directive must begin with a name'],
    [
      { extraLines: ['SLAVEOF 10.0.0.1 6379'] },
      'must not set replicaof: delete this line, the sentinels choose',
    ],
    [{ extraLines: ['maxclients'] }, 'maxclients must have a value'],
    [{ extraLines: [5] }, 'extra line must be a string, got 5'],
    [{ extraLines: ['hz 20'], settings: { hz: 30 } }, 'hz must have one value, got "20" and "30"'],
    [{ settings: { 'replica-read-only': false } }, 'a write to a replica is acknowledged and lost'],
    [{ extraLines: ['slave-read-only no'] }, 'must not set replica-read-only'],
    [{ settings: { appendonly: false } }, 'a host that restarts needs its append-only file'],
    [{ settings: { 'tls-key-file-pass': 'hunter2' } }, 'the option tls sets it'],
    [{ settings: { hz: '10\nport 1' } }, 'must not contain control characters'],
    [{ settings: { hz: '@@secret:inner-password@@' } }, 'reserved marker'],
    [{ settings: { hz: [10] } }, 'settings.hz must be a string, a whole number, true or false, got a list'],
    [{ settings: { 'min-slaves-to-write': 2 } }, 'must leave one of 2 replicas to spare'],
  ])('the option %j', (props, message) => {
    const told = errorOf(() => Testing.synth(made(props).scope, true));
    expect(told).toContain(message);
    expect(told).not.toContain('hunter2');
  });

  it.each<[string, object, string]>([
    ['my app', {}, 'user must be at most 128 letters'],
    ['probe', {}, 'is reserved for the servers'],
    ['administrator', {}, 'user "administrator" is declared twice'],
    ['a', { password: 'hunter2' }, 'password of user a must be a Secret'],
    ['a', { key: ['x'] }, 'did you mean keys?'],
    ['a', { keys: 'orders:*' }, 'keys must be a list'],
    ['a', { keys: ['x +@all'] }, 'keys of user a must be patterns without whitespace, got "x +@all"'],
    ['a', { commands: ['get'] }, 'commands of user a must be commands or categories after + or -'],
    ['a', { commands: ['>hunter2'] }, 'got ">…"'],
    ['default', { keys: ['orders:*'] }, 'since a start replays writes under its name, got ["orders:*"]'],
    ['default', { commands: ['+@all', '-flushall'] }, 'user default must have all keys and commands'],
    ['a', { channels: ['*', '_*'] }, 'must not cover __sentinel__:hello'],
    ['a', { channels: ['[_a]?sentinel*:\\hello'] }, 'must not cover __sentinel__:hello'],
  ])('the user %s with %j', (name, options, message) => {
    const told = errorOf(() => made().valkey.addUser(name, options));
    expect(told).toContain(message);
    expect(told).not.toContain('hunter2');
  });

  it('a series before 8.1, and a misspelt option of its listener', () => {
    expect(errorOf(() => ValkeyVersion.of('7.2'))).toContain('version must be 8.1 or later, got "7.2"');
    expect(errorOf(() => made().valkey.primaryListener({ prot: 1 } as object))).toContain(
      'did you mean port?',
    );
  });
});
