import { expect, it } from 'vitest';
import {
  describeInterruption,
  findObjections,
  MachineFacts,
  ReplacedHost,
} from '../../lib/command/replace-checks';

const STATES = {
  healthy: { configuration: 'c', mayStop: true },
  needed: { configuration: 'c', mayStop: false, neededFor: 'a replica is behind' },
  broken: { configuration: 'c', problem: 'disk alarm' },
  down: { problem: 'is stopped' },
};
type State = keyof typeof STATES;
const KEEPS: MachineFacts = { mayServeUnseen: false, losesData: false };
const LOSES = { ...KEEPS, losesData: true };
const HANGS = { ...KEEPS, mayServeUnseen: true };

/** The first host is the replaced one. */
function hostIn(states: readonly State[], singleReplicas: readonly string[] = []): ReplacedHost {
  const statuses = states.map((state, index) => ({
    host: `mq-${index + 1}`,
    service: 'server',
    differing: [],
    ...STATES[state],
  }));
  const services = [{ data: { path: '/data', replicaSet: 'server' } }];
  return {
    host: 'mq-1',
    group: { name: 'mq', hosts: statuses.map(({ host: name }) => ({ name, services })) },
    statuses,
    singleReplicas,
  };
}

it.each<[State[], MachineFacts, RegExp]>([
  [['healthy', 'healthy', 'healthy'], LOSES, /^$/],
  [['healthy', 'down', 'healthy'], KEEPS, /^mq-2 is not healthy: is stopped$/],
  [['healthy', 'broken', 'healthy'], KEEPS, /^mq-2 is not healthy/],
  [['needed', 'healthy', 'healthy'], KEEPS, /^mq-1 must not stop: a replica is behind$/],
  [['broken', 'broken', 'broken'], KEEPS, /^$/],
  [['broken', 'down', 'down'], KEEPS, /^mq-2 is not healthy.*mq-3/],
  [['down', 'needed', 'needed'], HANGS, /^$/],
  [['down', 'down', 'broken'], KEEPS, /^$/],
  [['down', 'down', 'healthy'], HANGS, /first stop it in the ECS console/],
  [['down', 'down', 'broken'], LOSES, /^mq-2 is not healthy/],
  [['healthy'], KEEPS, /^$/],
  [['healthy'], LOSES, /data without a replica/],
])('hosts that are %j, with %j: %s', (states, facts, expected) => {
  expect(findObjections(hostIn(states), facts).join()).toMatch(expected);
});

it('announces a queue without a replica, and does not delete it', () => {
  const host = hostIn(['healthy', 'healthy', 'healthy'], ['jobs is unavailable']);
  expect(findObjections(host, KEEPS)).toEqual([]);
  expect(describeInterruption(host)).toContain('jobs is unavailable');
  expect(findObjections(host, LOSES)).toContain('jobs is unavailable');
});

it('announces the outage of a group with one host', () => {
  expect(describeInterruption(hostIn(['healthy']))).toEqual([
    'mq has only one host, and is DOWN until mq-1 is back.',
  ]);
});
