import * as fc from 'fast-check';
import { KeepalivedConfig } from '../../../lib/proxy/config/keepalived';

/** The first host of a pair. */
export const FIRST: KeepalivedConfig = {
  host: 'proxy-1',
  group: 'proxy',
  address: '10.0.0.21',
  peers: ['10.0.0.22'],
  floatingAddress: '10.0.0.20',
  prefixLength: 24,
  virtualRouterId: 51,
  priority: 250,
  healthPort: 8405,
};

const name = fc.stringMatching(/^[a-z][a-z0-9-]{0,20}[a-z0-9]$/);
const address = fc.tuple(fc.integer({ min: 1, max: 223 }), fc.ipV4()).map(([first, rest]) => {
  const [, ...others] = rest.split('.');
  return [first, ...others].join('.');
});

/** Any valid configuration for a machine that has the check and its user. */
export const anyKeepalivedConfig: fc.Arbitrary<KeepalivedConfig> = fc
  .record({
    addresses: fc.uniqueArray(address, { minLength: 3, maxLength: 3 }),
    rest: fc.record(
      {
        host: name,
        group: name,
        prefixLength: fc.integer({ min: 8, max: 32 }),
        virtualRouterId: fc.integer({ min: 1, max: 255 }),
        priority: fc.integer({ min: 1, max: 254 }),
        advertSeconds: fc.integer({ min: 1, max: 4095 }).map((hundredths) => hundredths / 100),
        missedAdverts: fc.integer({ min: 1, max: 100 }),
        healthPort: fc.integer({ min: 1, max: 65_535 }),
        extraLines: fc.constantFrom([], ['track_src_ip', 'debug 0']),
      },
      {
        requiredKeys: ['host', 'group', 'prefixLength', 'virtualRouterId', 'priority', 'healthPort'],
      },
    ),
  })
  .map(({ addresses: [floatingAddress = '', own = '', peer = ''], rest }) => ({
    ...rest,
    floatingAddress,
    address: own,
    peers: [peer],
  }));
