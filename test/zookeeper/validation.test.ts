import { Testing } from 'cdktf';
import { ZooKeeperVersion } from '../../lib/zookeeper';
import { certificateFor } from '../rabbitmq/certificates';
import { errorOf } from '../error-of';
import { made, Made } from './ensemble-fixture';

const rejection = (props: object, then: (site: Made) => unknown = () => undefined): string =>
  errorOf(() => {
    const site = made(props);
    then(site);
    Testing.synth(site.scope, true);
  });

describe('a ZooKeeperEnsemble rejects', () => {
  it.each<[object, string]>([
    [{ hosts: 4 }, 'hosts must be 3 or 5, since the ensemble needs a majority, got 4'],
    [{ hosts: '3' }, 'hosts must be 3 or 5'],
    [{ host: 3 }, 'got "host": did you mean hosts?'],
    [{ version: '3.9' }, 'version must be a ZooKeeperVersion'],
    [{ memoryMiB: 128 }, 'memoryMiB must be a whole number from 256'],
    [{ anonymousClients: 'false' }, 'anonymousClients must be true or false'],
    [{ administrator: { password: 'hunter2' } }, 'administrator.password must be a Secret, got plain text'],
    [{ administrator: { name: 'a="b"' } }, 'user must be at most 128 letters'],
    [{ innerPassword: 'hunter2' }, 'innerPassword must be a Secret'],
    [{ tls: { certificate: 'x', key: 'hunter2' } }, 'tls.key must be a Secret'],
    [{ extraLines: ['server.1=zk1:2888:3888'] }, 'delete this line, the ensemble lists its own hosts'],
    [{ extraLines: ['dataDir=/tmp/zookeeper'] }, 'the data is in /var/lib/zookeeper'],
    [{ extraLines: ['clientPort=2182'] }, 'clients use port 2181'],
    [{ extraLines: ['ssl.keyStore.password=hunter2'] }, 'must not hold a secret'],
    [{ extraLines: ['4lw.commands.whitelist=ruok, srvr'] }, 'got "ruok, srvr": add conf'],
    [{ settings: { forceSync: 'no' } }, 'an acknowledged write must be on disk'],
    [{ settings: { leaderServes: 'no' } }, 'a deploy asks the leader whether it is ready'],
    [{ settings: { skipACL: 'yes' } }, 'use administrator'],
    [{ settings: { 'enforce.auth.schemes': 'digest' } }, 'use anonymousClients'],
    [{ settings: { 'db.autocreate': true } }, 'must not contradict "db.autocreate=false"'],
    [{ settings: { tickTime: '2s' } }, 'must set tickTime to a whole number from 50'],
    [{ settings: { 'jute.maxbuffer': '04096' } }, 'must set jute.maxbuffer to a whole number'],
    [{ settings: { maxSessionTimeout: 60 } }, 'must not exceed maxSessionTimeout, got 2000 and 60'],
    [{ settings: { snapCount: '1\nskipACL=yes' } }, 'control characters'],
  ])('the option %j', (props, message) => {
    const told = rejection(props);
    expect(told).toContain(message);
    expect(told).not.toContain('hunter2');
  });

  it.each<[string, (site: Made) => unknown]>([
    ['got "app@example.com"', ({ ensemble }) => ensemble.addUser('app@example.com')],
    ['"super" is reserved for the servers', ({ ensemble }) => ensemble.addUser('super')],
    ['"inner" is reserved for the servers', ({ ensemble }) => ensemble.addUser('inner')],
    ['user "administrator" is declared twice', ({ ensemble }) => ensemble.addUser('administrator')],
    [
      'password of user a must be a Secret',
      ({ ensemble }) => ensemble.addUser('a', { password: 'x' as never }),
    ],
    ['did you mean password?', ({ ensemble }) => ensemble.addUser('a', { pasword: 1 } as never)],
    ['version must be 3.9 or later, got "3.8.4"', () => ZooKeeperVersion.of('3.8.4')],
  ])('with %s', (message, then) => {
    expect(rejection({}, then)).toContain(message);
  });

  it('the key of another certificate', () => {
    const [{ certificate }, { key }] = [certificateFor('one.example.com'), certificateFor('two.example.com')];
    expect(rejection({ tls: { certificate, key } })).toContain(
      'tls.key must belong to the first certificate',
    );
  });
});
