import { renderHaproxy } from '../../../lib/proxy/config/haproxy';
import { HaproxyConfig } from '../../../lib/proxy/config/haproxy-config';
import { TYPICAL, withListener } from './haproxy-configs';

describe('an extra line that contradicts ours', () => {
  const render = (change: Partial<HaproxyConfig>) => () => renderHaproxy({ ...TYPICAL, ...change });

  it.each([
    ['extraGlobalLines', 'maxconn 9', 'it is the sum of the listeners, use maxConnections of those'],
    ['extraGlobalLines', 'user root', 'delete this line, the setting cannot be changed'],
    ['extraGlobalLines', 'stats socket /tmp/a', 'delete this line, the setting cannot be changed'],
    ['extraDefaultsLines', 'retries 9', 'write it in extraLines of a listener'],
  ] as const)('in %s names the option to use: %s', (prop, line, way) => {
    expect(render({ [prop]: [line] })).toThrow(`got "${line}": ${way}`);
  });

  it.each([
    ['bind :5673', 'use port'],
    ['balance first', 'use balance'],
    ['timeout client 5s', 'use timeouts.clientSeconds'],
    ['server a 10.0.0.1:5672', 'servers are the nodes of the target'],
    ['mode http', 'delete this line, the setting cannot be changed'],
    ['no option clitcpka', 'delete this line, the setting cannot be changed'],
  ])('of a listener names the option to use: %s', (line, way) => {
    expect(() => renderHaproxy(withListener({ extraLines: [line] }))).toThrow(`got "${line}": ${way}`);
  });

  it('is accepted in a listener if that is the suggested fix', () => {
    for (const line of ['retries 9', 'no option dontlognull', 'option redispatch 2', 'timeout queue 3s']) {
      expect(renderHaproxy(withListener({ extraLines: [line] }))).toContain(`  ${line}\n`);
    }
  });
});
