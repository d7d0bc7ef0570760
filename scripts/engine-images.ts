import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './load';

/** The names of the images from the package's image builder, unless environment variables override them. */
export interface EngineImages {
  readonly rabbitmq: string;
  readonly proxy: string;
  /** Release series of `rabbitmq`. */
  readonly rabbitmqVersion: string;
  /** These four images exist on the engine only after a test or a stack has needed them. */
  readonly kafka: string;
  readonly rocketmq: string;
  readonly valkey: string;
  readonly zookeeper: string;
}

/** Returns the names of the images on the engine. @throws Error if setup has not run yet */
export function engineImages(): EngineImages {
  return JSON.parse(readFileSync(join(ROOT, '.setup/images.json'), 'utf8')) as EngineImages;
}
