import { afterAll } from 'vitest';
import type { MovedSettings } from './apps/moved';
import { Deployment } from './support/deployment';
import { defineMoveSteps } from './support/move-steps';

const deployment = new Deployment<MovedSettings>(
  { prefix: 'e2e-refactored', subnet: '172.31.231.0/24', platform: 'docker', isProtected: false },
  'moved',
);

afterAll(() => deployment.remove());

defineMoveSteps(deployment);
