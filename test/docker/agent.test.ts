import { overlaps } from '../../lib/docker/agent/subnets';

describe('agent', () => {
  it.each([
    ['172.29.0.0/24', '172.29.0.0/24', true],
    ['172.29.0.0/24', '172.29.0.128/25', true],
    ['172.29.0.128/25', '172.29.0.0/16', true],
    ['172.29.0.0/24', '172.29.1.0/24', false],
    ['172.29.0.0/24', 'fd00::/64', false],
  ])('knows whether %s and %s overlap', (one, other, expected) => {
    expect(overlaps(one, other)).toBe(expected);
  });
});
