import { expect, it } from 'vitest';
import { findWork } from '../e2e/walk/moment';

const AGENT = 'terraform_data.docker_mq_roll-out_A980F048 (local-exec): ';

it.each([
  [`${AGENT}mq-2, server: restarting (tcp-backlog)`, 'mq-2, server: restarting (tcp-backlog)'],
  [`local  ${AGENT}mq-1: healthy after 5.8 s`, 'mq-1: healthy after 5.8 s'],
  ['mq-proxy-1: reloaded', 'mq-proxy-1: reloaded'],
  [`${AGENT}Executing: ["/bin/sh" "-c" "node main.js roll-out"]`, undefined],
  [`${AGENT}mq: still rolling out (31 s)`, undefined],
  ['mq-3: running the safety checks', undefined],
  ['mq-3 stops, and its clients must reconnect to the other hosts of mq.', undefined],
  ['  mq: no restart (user-app)', undefined],
  ['local: planning', undefined],
])('finds the work of a step in %j', (line, work) => {
  expect(findWork(line, 'mq')).toBe(work);
});
