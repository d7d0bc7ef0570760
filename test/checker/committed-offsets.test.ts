import { CommittedOffsets } from '../e2e/kafka/committed-offsets';

it('committed offsets count as rewound when a group fetches less than was confirmed to it', () => {
  const offsets = new CommittedOffsets();
  const lines =
    'fetched a 0,committed a 1,committed b 5,sent 0 1,fetched a 2,fetched b 4,committed b 6,fetched b 6';
  for (const line of lines.split(',')) offsets.hear(line);
  expect([offsets.kept, offsets.rewound]).toEqual([2, ['b: offset 4 after a confirmed commit of 5']]);
});
