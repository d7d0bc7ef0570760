import { StateResource } from '../../lib/core/terraform/cli/state-file';
import { identifyEngine } from '../../lib/docker/agent/engine-id';
import { FakeEngine } from './fake-engine';

const CHECK = { stack: 'local', labels: {}, deletesData: false, network: 'net', record: 'engine' };
const NETWORK: StateResource = {
  mode: 'managed',
  type: 'docker_network',
  name: 'net',
  instances: [{ attributes: { id: 'abc' } }],
};
const RECORD: StateResource = {
  mode: 'managed',
  type: 'terraform_data',
  name: 'engine',
  instances: [{ attributes: { input: { value: 'first' } } }],
};

/** An engine with the id `id` and the kinds of object in `has`. Without an id, it does not answer. */
function createEngine(id: string, ...has: readonly string[]): FakeEngine {
  return new FakeEngine((line) => {
    if (line.startsWith('info')) return id === '' ? { code: 1 } : { stdout: `${id}\n` };
    if (has.some((kind) => line.startsWith(kind))) return { stdout: 'found\n' };
    return line.startsWith('network') ? { code: 1, stdout: '[]\n' } : undefined;
  });
}

it.each([
  ['a first deploy', [], createEngine('first'), 'first'],
  ['the same engine, emptied', [NETWORK, RECORD], createEngine('first'), 'first'],
  ['an engine that does not answer', [NETWORK, RECORD], createEngine(''), 'first'],
  ['the same engine with a new id', [NETWORK, RECORD], createEngine('second', 'network'), 'second'],
  ['an earlier state and its network', [NETWORK], createEngine('first', 'network'), 'first'],
  ['an earlier state and its volumes', [NETWORK], createEngine('first', 'volume'), 'first'],
])('a plan passes for %s', async (_, state, engine, recorded) => {
  expect(await identifyEngine(engine, CHECK, state, [])).toBe(recorded);
});

it.each([
  ['another engine', [NETWORK, RECORD], createEngine('second')],
  ['another engine with volumes of the same names', [NETWORK, RECORD], createEngine('second', 'volume')],
  ['an earlier state on another engine', [NETWORK], createEngine('second')],
])('a plan fails for %s, until the entry of its error is confirmed', async (_, state, engine) => {
  const error = await identifyEngine(engine, CHECK, state, ['engine@other']).catch(String);
  expect(error).toContain('Stack local was deployed on another Docker engine');
  const [entry = ''] = /engine@\w+$/.exec(error) ?? [];
  expect(await identifyEngine(engine, CHECK, state, [entry])).toBe('second');
});
