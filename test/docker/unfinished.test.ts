import { runRollOutWithMarker } from '../../lib/docker/agent/unfinished';
import { AgentError } from '../../lib/rollout/agent/agent-error';
import { AGENT_GROUP, FakeEngine } from './fake-engine';

const MARK = 'app.roll-out';
const done = (): Promise<void> => Promise.resolve();

describe('the marker container of a roll-out', () => {
  it("exists during the roll-out, and has its group's labels", async () => {
    const engine = new FakeEngine(() => undefined);
    await runRollOutWithMarker(engine, AGENT_GROUP, () => {
      expect(engine.asked).toEqual([
        `create --name=${MARK} --network=none --pull=never --entrypoint=true --security-opt=no-new-privileges ` +
          '--label=cdktf-brokers.stack=stack --label=cdktf-brokers.group=app sha256:1',
      ]);
      return done();
    });
    expect(engine.asked.slice(1)).toEqual([`rm --force --volumes ${MARK}`]);
  });

  it('stays when the roll-out fails', async () => {
    const engine = new FakeEngine(() => undefined);
    const failing = runRollOutWithMarker(engine, AGENT_GROUP, () => Promise.reject(new AgentError('no')));
    await expect(failing).rejects.toThrow('no');
    expect(engine.with('rm')).toEqual([]);
  });

  it('may be left over from a killed roll-out', async () => {
    const rejecting = (stderr: string, stdout = ''): FakeEngine =>
      new FakeEngine((line) => (line.startsWith('create') ? { code: 1, stderr } : { stdout }));
    const there = rejecting('some words\n', `${MARK}\n`);
    const told: boolean[] = [];
    const noting = (resumed: boolean): Promise<void> => Promise.resolve(void told.push(resumed));
    await runRollOutWithMarker(there, AGENT_GROUP, noting);
    await runRollOutWithMarker(new FakeEngine(() => undefined), AGENT_GROUP, noting);
    expect(told).toEqual([true, false]);
    expect(there.with('rm')).toHaveLength(1);
    await expect(runRollOutWithMarker(rejecting('no space left\n'), AGENT_GROUP, done)).rejects.toThrow(
      'the marker container of the roll-out cannot be created: no space left',
    );
  });
});
