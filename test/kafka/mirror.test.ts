import { App, TerraformStack } from 'cdktf';
import { DockerPlatform, KafkaCluster } from '../../lib';
import { renderMirrorProperties } from '../../lib/kafka/mirror/properties';

const FROM = { servers: ['192.168.0.11:9092'] };

function cluster(): KafkaCluster {
  const stack = new TerraformStack(new App(), 'local');
  const platform = new DockerPlatform(stack, 'docker', { subnet: '172.29.0.0/24' });
  return new KafkaCluster(stack, 'kafka', { platform });
}

describe('a mirror', () => {
  it.each<[object, string]>([
    [{ topics: [] }, 'topics must not be empty'],
    [{ topics: ['a,b'] }, 'topics must look like'],
    [{ groups: ['a\nclusters=b'] }, 'groups must look like'],
    [{ tasks: 0 }, 'tasks must be'],
    [{ from: { servers: [] } }, 'from.servers must look like'],
    [{ from: { servers: ['192.168.0.11'] } }, 'from.servers must look like'],
    [{ from: { ...FROM, login: { name: 'me', password: 'plain' } } }, 'from.login.password'],
  ])('rejects %j', (options, words) => {
    expect(() => cluster().addMirror('old', { from: FROM, topics: ['orders'], ...options })).toThrow(words);
  });

  it('rejects its own cluster, and the name of its target', () => {
    const kafka = cluster();
    expect(() => kafka.addMirror('self', { from: kafka, topics: ['*'] })).toThrow(
      'from must be another cluster',
    );
    expect(() => kafka.addMirror('target', { from: FROM, topics: ['*'] })).toThrow('the name of a mirror');
  });

  it('treats a dot literally, and verifies a source by its CA', () => {
    const source = { ...FROM, tls: { authority: 'PEM' } };
    const flow = {
      name: 'old',
      topics: ['a.b', 'c-*'],
      groups: ['*'],
      tasks: 1,
      replicas: 3,
      source,
      target: FROM,
    };
    expect(renderMirrorProperties(flow).split('\n')).toEqual(
      expect.arrayContaining([
        'old->target.topics=a[.]b,c-.*',
        'old.security.protocol=SSL',
        'old.ssl.truststore.type=PEM',
      ]),
    );
  });
});
