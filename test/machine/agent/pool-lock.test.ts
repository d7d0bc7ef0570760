import { GoneMachines } from '../../../lib/machine/agent/pool/gone-machines';
import { Pool, UnreachableMachineError } from '../../../lib/machine/agent/pool/pool';
import { PoolMachine, PoolSettings } from '../../../lib/machine/agent/pool/request';
import { disrupt } from '../../../lib/rollout/rules/safe-point';

const machines = [1, 2, 3].map((each) => ({ address: `10.0.0.${each}`, login: `server-${each}` }));
const settings: PoolSettings = { name: 'own', key: 'own', stack: 'prod', dataDirectory: '/data', machines };
const io = { print: () => undefined, now: Date.now, pause: () => Promise.resolve() };

/** Only the first machine answers. It prints the lock entry that it gets, which is JSON in Base64. */
function reach({ login: name }: PoolMachine) {
  if (name !== 'server-1')
    return Promise.reject(new UnreachableMachineError('it does not answer', 'start it', true));
  const exec = (command: string) =>
    Promise.resolve({ code: 0, stdout: /eyJ[\w-]+/.exec(command)?.[0] ?? '', stderr: '' });
  return Promise.resolve({ name, exec, runs: () => Promise.resolve(true) });
}

it.each([
  ['servers', false, false, /1 of 3 hosts[^]*add 10.0.0.2@\w+ to BROKERS_WITHOUT/],
  ['servers that are confirmed as gone', true, false, /^stopped$/],
  ['cloud instances', false, true, /^stopped$/],
])(
  'the lock of a pool decides on a stop without two of three %s',
  async (_, areGone, usesCloudApi, outcome) => {
    const pool = new Pool(settings, { reach, usesCloudApi }, io);
    const gone = await GoneMachines.of(pool, undefined);
    if (areGone) vi.stubEnv('BROKERS_WITHOUT', machines.map((each) => gone.entryOf(each)).join());
    onTestFinished(() => void vi.unstubAllEnvs());
    const lock = pool.lock();
    expect(await lock.hold({}, () => disrupt(() => Promise.resolve('stopped'))).catch(String)).toMatch(
      outcome,
    );
  },
);
