import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../scripts/load';

/** Reads the instructions of a Dockerfile up to the download of its archives, without comments. */
function beginningOf(product: string): string | undefined {
  const text = readFileSync(join(ROOT, 'images', product, 'Dockerfile'), 'utf8').replace(/^#.*\n/gm, '');
  return /^[\s\S]*?download-file.*$/m.exec(text)?.[0];
}

it.each(['mirror', 'rocketmq', 'zookeeper'])(
  'the image %s begins as that of Kafka, so Java is installed once',
  (product) => {
    expect(beginningOf('kafka')).toContain('jre-headless');
    expect(beginningOf(product)).toBe(beginningOf('kafka'));
  },
);
