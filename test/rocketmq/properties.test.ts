import { TerraformStack, Token } from 'cdktf';
import { RocketMqClusterProps } from '../../lib/rocketmq/cluster-props';
import { resourcesOf } from '../docker/fixture';
import { brokerLines, clusterOf, proxySettings, warningsOf } from './cluster-fixture';

type Props = Partial<RocketMqClusterProps>;

function synthesised(props: Props): unknown {
  return resourcesOf(TerraformStack.of(clusterOf(props)));
}

describe('the lines of a broker.conf', () => {
  it('are taken with comments, whitespace and the line ends of Windows', () => {
    const text =
      '\uFEFF# 注释 \\\r\n\r\n ! note\r\n  maxMessageSize\t= 65536\r\ntraceOn: false\r\nregionId =\r\n';
    const cluster = clusterOf({ extraLines: text.split('\n') });
    expect(brokerLines(cluster)).toEqual(
      expect.arrayContaining(['maxMessageSize=65536', 'traceOn=false', 'regionId=']),
    );
    expect(warningsOf(cluster)).toEqual([]);
  });

  it('change nothing where they say the same as the cluster', () => {
    const extraLines = [
      'listenPort = 10911',
      'haListenPort=10912',
      'deleteWhen = 04',
      'fileReservedTime = 48 ',
      'slaveReadEnable=TRUE',
      'autoCreateTopicEnable=false',
      'autoCreateTopicEnable = false',
    ];
    const same = { settings: { fileReservedTime: 48 }, proxyProperties: { grpcServerPort: 8081 } };
    expect(synthesised({ extraLines, ...same })).toEqual(synthesised({ retentionHours: 48 }));
  });

  it('are ignored with one warning where they identify a server', () => {
    const props = {
      extraLines: ['brokerName = broker-x', 'brokerRole=ASYNC_MASTER', 'namesrvAddr=old:9876'],
      proxyProperties: { rocketMQClusterName: 'DefaultCluster', namesrvAddr: 'old:9876' },
    };
    expect(synthesised(props)).toEqual(synthesised({}));
    expect(warningsOf(clusterOf(props))).toEqual([
      expect.stringContaining(
        'ignores brokerName, brokerRole, namesrvAddr, rocketMQClusterName: delete these lines',
      ),
    ]);
  });

  it.each<[readonly string[], Props]>([
    [['fileReservedTime = 120'], { retentionHours: 120 }],
    [['autoCreateTopicEnable = true'], { topics: 'made-by-clients' }],
  ])('%j act as the option %j', (extraLines, props) => {
    expect(synthesised({ extraLines })).toEqual(synthesised(props));
  });

  it('may let clients create groups but no topics, and move the hour of deletion', () => {
    const extraLines = ['autoCreateSubscriptionGroup=true', 'deleteWhen=02;14', 'fastListenPort=10909'];
    expect(brokerLines(clusterOf({ extraLines }))).toEqual(
      expect.arrayContaining(['autoCreateTopicEnable=false', ...extraLines]),
    );
  });

  it.each(['maxMessageSize=65536 ', 'traceOn=false # off'])('stay as "%s" is, with a warning', (line) => {
    const cluster = clusterOf({ extraLines: [line] });
    expect(brokerLines(cluster)).toContain(line);
    expect(warningsOf(cluster)).toEqual([expect.stringContaining(`got "${line}": end the line`)]);
  });
});

describe('records of properties', () => {
  it('accept numbers, booleans and strings, and keep strings as they are', () => {
    const properties = { maxMessageSize: 16_777_216, traceOn: false, regionId: ' 杭\\', unset: undefined };
    const cluster = clusterOf({ settings: properties, proxyProperties: properties });
    expect(brokerLines(cluster)).toEqual(
      expect.arrayContaining(['maxMessageSize=16777216', 'traceOn=false', 'regionId=\\u676d\\\\']),
    );
    expect(proxySettings(cluster)).toMatchObject({
      maxMessageSize: 16_777_216,
      traceOn: false,
      regionId: '杭\\',
    });
  });
});

it.each<[object, string]>([
  [{ extraLines: ['enableDLegerCommitLog=true'] }, 'extra line must not turn on DLedger'],
  [{ replication: 'sync', settings: { enableDLegerCommitLog: true } }, 'must not turn on DLedger'],
  [{ replication: 'sync', extraLines: ['enableControllerMode=true'] }, "use replication 'controllers'"],
  [{ replication: 'async', extraLines: ['brokerRole=SYNC_MASTER'] }, "use replication 'sync'"],
  [{ authentication: false, extraLines: ['aclEnable=true'] }, 'must not contradict authentication: false'],
  [{ extraLines: ['authenticationEnabled=false'] }, 'use authentication'],
  [{ topics: 'declared', extraLines: ['autoCreateTopicEnable=true'] }, 'use topics'],
  [{ retentionHours: 24, extraLines: ['fileReservedTime=48'] }, 'use retentionHours'],
  [{ extraLines: ['fileReservedTime=0'] }, 'fileReservedTime must be a whole number from 1'],
  [
    { extraLines: ['initAuthenticationUser={"password":"x"}'] },
    'got "initAuthenticationUser=…": use administrator',
  ],
  [{ extraLines: ['# a\nb=1'] }, 'must not contain control characters'],
  [{ extraLines: [1] }, 'extra line must be a string, got 1'],
  [{ extraLines: ['a=1'], settings: { a: 2 } }, 'one value, got "a=1" and "a=2": keep one'],
  [{ settings: { listenPort: 1 } }, 'settings must not contradict "listenPort=10911"'],
  [{ proxyProperties: { grpcServerPort: 1 } }, 'proxyProperties must not contradict "grpcServerPort=8081"'],
  [{ settings: ['a=1'] }, 'settings must be an object'],
  [{ settings: { 'a=1': true } }, 'a name in settings must be letters'],
  [{ settings: { a: 'x\nb=1' } }, 'settings.a must not contain control characters'],
  [{ settings: { a: '@@secret:inner-password@@' } }, 'reserved marker'],
  [{ settings: { a: null } }, 'must be a string, a number, true or false, got null'],
  [{ settings: { a: Number.NaN } }, 'got NaN: pass it as a string'],
  [{ settings: { a: Token.asNumber({}) } }, 'got a Terraform expression'],
  [{ topics: ['orders'] }, 'topics must be one of declared, made-by-clients'],
  [{ authentication: 'false' }, 'authentication must be true or false'],
])('rejects %j', (props, message) => {
  expect(() => synthesised(props)).toThrow(message);
});
