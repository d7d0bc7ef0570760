import { stretched } from '../../scripts/time-limit';

it.each([
  [0, 30],
  [5, 30],
  [12, 72],
  [500, 120],
])('at a load of %i a core, a limit of 30 is %i', (load, limit) => {
  expect(stretched(30, load)).toBe(limit);
});
