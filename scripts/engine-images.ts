import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './load';

/** Names the images of the package's image builder, unless variables name others. */
export interface EngineImages {
  readonly rabbitmq: string;
  readonly proxy: string;
  /** Release series of `rabbitmq`. */
  readonly rabbitmqVersion: string;
  /** The engine has these four once a test or a stack has asked for them. */
  readonly kafka: string;
  readonly rocketmq: string;
  readonly valkey: string;
  readonly zookeeper: string;
}

/** Names of the images on the engine. @throws Error before set-up */
export function engineImages(): EngineImages {
  return JSON.parse(readFileSync(join(ROOT, '.setup/images.json'), 'utf8')) as EngineImages;
}
