import { VolumeStore } from '../../lib/docker/agent/engine-lock';
import { encodeHolder, ownHolder } from '../../lib/rollout/lock/holder';
import { FakeEngine } from './fake-engine';

it('sees a holder that renews its entry between the listing and the inspection', async () => {
  const [own, rival] = [ownHolder({ scope: 'prod' }), ownHolder({ scope: 'prod' })];
  const listings = ['rival-0', 'rival-1'];
  const engine = new FakeEngine((line) => {
    if (line.startsWith('volume ls')) return { stdout: listings.shift() ?? '' };
    if (line.endsWith('rival-0')) return { code: 1 };
    return { stdout: `rival-1 ${new Date().toISOString()} ${encodeHolder(rival)}` };
  });
  expect(await new VolumeStore(engine).exchange(own)).toEqual([rival]);
});
