import { placeCluster, placing } from '../placed-cluster';

const PATH = '/etc/rabbitmq/rabbitmq-env.conf';
const TLS_FLAGS = '-proto_dist inet_tls -ssl_dist_optfile /etc/rabbitmq/tls/distribution.config';

describe('erlangFlags', () => {
  it('reach the broker, and not its tools', () => {
    const { platform } = placeCluster({ erlangFlags: ' +S 2:2\n  +sbwt none\n' });
    expect(platform.file(0, PATH)).toBe('SERVER_ADDITIONAL_ERL_ARGS="+S 2:2 +sbwt none"\n');
  });

  it('follow the flags for TLS between nodes', () => {
    const { platform } = placeCluster({ erlangFlags: '+S 2:2', tls: true });
    expect(platform.file(0, PATH)).toBe(
      `SERVER_ADDITIONAL_ERL_ARGS="${TLS_FLAGS} +S 2:2"\nRABBITMQ_CTL_ERL_ARGS="${TLS_FLAGS}"\n`,
    );
  });

  it('are named when the same file is added', () => {
    const { cluster } = placeCluster({ tls: true });
    expect(() => {
      cluster.addFile(PATH, { text: 'SERVER_ADDITIONAL_ERL_ARGS="+S 2:2"' });
    }).toThrow('use erlangFlags instead of this file');
  });

  it.each([
    ['+S $(nproc)', '"$(nproc)": use only letters'],
    ['+S 2"', 'use only letters'],
    ['-setcookie hunter2', /must not have "-setcookie": use innerPassword$/],
    ['-kernel inet_dist_listen_min 4000', 'use settings or advanced'],
  ])('must not be %s', (erlangFlags, message) => {
    expect(placing({ erlangFlags })).toThrow(message);
  });
});
