import { DockerCommand } from '../../lib/rollout/agent/engine/docker-command';
import { UNKNOWN } from '../../lib/rollout/agent/request';
import { checkChange, CheckedChange } from '../../lib/rollout/plan/rejections';
import { must } from '../../scripts/command';
import {
  conf,
  Declared,
  inside,
  NAME,
  removeContainers,
  removeNetwork,
  requestOf,
  started,
} from './docker-service';

beforeAll(() => must('docker', 'network', 'create', '--subnet', '172.31.82.16/28', NAME));
afterEach(removeContainers);
afterAll(removeNetwork);

describe('the checks of a plan', () => {
  const sh = (script: string): readonly string[] => ['sh', '-c', script, 'sh'];
  /** Rejects every change, and gives the rendered files as its reason. */
  const check = sh('echo $(cat "$1"/etc/app.*) >&2; exit 1');
  const secrets = { word: { value: 'deployed', effect: 'none' } } as const;
  const unknown = { value: UNKNOWN, effect: 'none' } as const;

  function plan(what: Declared, checkCommand?: readonly string[]): Promise<CheckedChange> {
    const group = { ...requestOf({ secrets, ...what }), ...(checkCommand && { checkCommand }) };
    const [service = expect.unreachable()] = group.hosts.flatMap(({ services }) => services);
    const differing = what.files === undefined ? [] : service.files.map(({ deliveredTo }) => deliveredTo);
    const container = { engine: new DockerCommand(), container: NAME, declared: service };
    return checkChange(group, container, { host: 'a', differing, checksGroup: true });
  }

  beforeEach(() => started({ secrets, address: '172.31.82.18' }));

  it("see the new files with the host's secrets, and leave nothing behind", async () => {
    const list = (): Promise<string> =>
      inside('sh', '-c', 'ls /run/brokers; grep -r . /etc/brokers /etc/app.*');
    const before = await list();
    const files = conf("it's $new @@secret:word@@ @@secret-json:fresh@@.");
    const ofGroup = sh('cut -c 1-4 "$STAGED_FILES/etc/app.conf" >&2; exit "$ONLY_ASKING"');
    const masked = sh('sed "s/known/?/" "$1/etc/app.conf" >&2; exit 1');
    expect(
      await plan(
        { files, secrets: { word: unknown, fresh: unknown }, operations: { check: masked } },
        ofGroup,
      ),
    ).toEqual({ host: 'a', ofGroup: ["it's"], ofService: ["it's $new deployed (? after apply)."], lost: [] });
    expect(await list()).toBe(before);
  });

  it('reject nothing for a value that the plan does not know', async () => {
    const rejects = sh('echo bad >&2; exit 1');
    const json = { '/etc/app.json': { text: `[${UNKNOWN}]\n`, effect: 'none' } } as const;
    const newFile = { '/etc/app.d/new': { text: `${UNKNOWN}\n`, effect: 'none' } } as const;
    const found = [
      await plan({ files: conf(UNKNOWN), operations: { check } }),
      await plan({ files: json, operations: { check } }),
      await plan({ files: newFile, operations: { check: rejects } }),
      await plan({
        files: conf('@@secret-key:new@@'),
        secrets: { new: unknown },
        operations: { check: rejects },
      }),
    ];
    expect(found.map(({ ofService }) => ofService)).toEqual([['first'], [], [], []]);
  });

  it('are those that the deploy would run', async () => {
    const say = (name: string): readonly string[] => sh(`echo ${name} >&2; exit 1`);
    const lostByRestart = sh(String.raw`printf 'kept\tlimit\t2\t1\tcode\trevert\n'`);
    const operations = { check: say('check'), upgrade: say('upgrade'), fits: say('fits'), lostByRestart };
    const changes: readonly Declared[] = [
      {},
      { settings: { image: UNKNOWN } },
      { files: conf('second') },
      { settings: { memoryMiB: 64 } },
      { settings: { image: 'other' } },
    ];
    const found: string[] = [];
    for (const change of changes) {
      const { ofService = [], lost = [] } = await plan({ ...change, operations });
      found.push([...lost.map(({ subject }) => subject), ...ofService].join());
    }
    expect(found).toEqual(['', '', 'check', 'limit,fits,check', 'limit,fits,upgrade']);
  });

  it('take no failure for a rejection', async () => {
    for (const script of ['exit 69', 'kill -9 $$', 'echo "Traceback (most recent call last):" >&2; exit 1'])
      expect(await plan({}, sh(script))).toMatchObject({ ofGroup: [], problem: 'a check did not finish' });
    await inside('rm', '/etc/brokers/manifest');
    expect(await plan({}, ['true'])).toMatchObject({ ofGroup: [], problem: 'a check did not finish' });
  });
});
