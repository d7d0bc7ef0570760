import { expect, it } from 'vitest';
import { chooseMoment, findWork } from '../e2e/walk/moment';
import { PARTS } from '../e2e/walk/parts';
import { planWalk } from '../e2e/walk/plan';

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

it.each([
  ['valkey', 'setting', 8],
  ['valkey', 'rotate inner-password', 4],
  ['valkey', 'rotate user-passwords', 12],
  ['valkey', 'rotate statistics-password', 5],
  ['rocketmq', 'rotate inner-password', 8],
  ['kafka', 'replace', 1],
] as const)('disturbs %s in "%s" after any of %i lines', (product, kind, length) => {
  const plan = planWalk(1, [kind]);
  const lines = Array.from({ length: 200 }, () => chooseMoment(plan.next().value, PARTS[product]).line);
  expect(new Set(lines)).toEqual(new Set(Array.from({ length }, (_, index) => index + 1)));
});
