import { describeProgram } from '../../../lib/core/model/hosts/components';
import { parseProbe } from '../../../lib/rollout/agent/engine/software-probe';
import { ServiceVersions } from '../../../lib/rollout/operator/versions';
import { formatVersions } from '../../../lib/rollout/status/versions-text';

it.each([
  ["Debian's revision", 'OpenSSL 3.5.1 1 Jul', 'libssl3t64 3.5.1-1+deb13u1', '3.5.1', '3.5.1-1+deb13u1'],
  ['a copy beside the package', 'OpenSSL 3.5.1', 'libssl3t64 3.5.10-1', '3.5.1', undefined],
  ['a library without its program', '', 'libssl3 1:3.0.2-1', '3.0.2', '1:3.0.2-1'],
  ['a release with a letter', 'OpenSSL 1.1.1w  11 Sep', 'libssl1.1 1.1.1f-1', '1.1.1w', undefined],
])('the version of OpenSSL: %s', (_, answer, installed, release, packageVersion) => {
  const { components } = parseProbe([], `package ${installed}\ncomponent ${answer}\n`);
  expect(components).toEqual([{ name: 'OpenSSL', release, packageVersion }]);
});

it('a missing product is listed without a release, and a missing OpenSSL is left out', () => {
  const output = 'component sh: 1: app: not found\ncomponent \n';
  expect(parseProbe([describeProgram('App', 'app')], output).components).toEqual([{ name: 'App' }]);
});

it('the text has one entry for hosts that run the same, and the reason for those that cannot be asked', () => {
  const createEntry = (host: string, packageVersion: string): ServiceVersions => ({
    host,
    service: 'server',
    image: { names: ['valkey:8'], id: 'sha256:0123456789abcdef', architecture: 'amd64', source: 'debian' },
    components: [{ name: 'Valkey', release: '8.1.1', packageVersion }],
  });
  const services = [
    createEntry('a', '8.1.1-3'),
    createEntry('b', '8.1.1-4'),
    { ...createEntry('c', '8.1.1-3'), isStopped: true as const },
    { host: 'd', service: 'server', problem: 'is unreachable' },
  ];
  const text = formatVersions([
    { name: 'cache', services },
    { name: 'front', services: [], problem: 'no credentials' },
  ]);
  const image = ['    Image     valkey:8', '    Image id  0123456789ab (amd64, built on Debian)'];
  expect(text.split('\n')).toEqual([
    'cache',
    ...['  server on a, c (stopped)', ...image, '    Valkey    8.1.1 (package 8.1.1-3)'],
    ...['  server on b', ...image, '    Valkey    8.1.1 (package 8.1.1-4)'],
    ...['  server on d', '    FAILED: is unreachable'],
    ...['', 'front', '  FAILED: no credentials'],
  ]);
});
