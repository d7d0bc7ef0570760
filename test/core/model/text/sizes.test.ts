import { formatBytes } from '../../../../lib/core/model/text/sizes';

it.each([
  [0, '0 B'],
  [1023, '1023 B'],
  [1536, '1.5 KiB'],
  [1_048_570, '1 MiB'],
  [5 * 1024 ** 3, '5 GiB'],
  [1024 ** 5, '1024 TiB'],
])('%i bytes are %s', (bytes, text) => {
  expect(formatBytes(bytes)).toBe(text);
});
