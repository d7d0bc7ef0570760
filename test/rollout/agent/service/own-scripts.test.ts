import { execScript, locateScripts } from '../../../../lib/rollout/agent/service/own-scripts';
import { LocalContainer } from '../local-container';

const COMMAND = ['/opt/brokers/bin/app-node', "it's"];
const scriptsOf = (release: string) => ({
  'app-node': '#!/bin/sh\nexec /opt/brokers/bin/app-answer "$@"',
  'app-answer': `#!/bin/sh\necho "${release} $1 $(cat)"; exit 3`,
});

async function deployEarlierRelease() {
  const engine = new LocalContainer();
  const earlier = engine.declare(scriptsOf('earlier'));
  await engine.install(earlier);
  return { engine, earlier, current: engine.declare(scriptsOf('current')) };
}

it('runs the installed scripts of its own release with one command', async () => {
  const { engine, earlier } = await deployEarlierRelease();
  expect(await execScript(earlier, COMMAND)).toEqual({ code: 3, stdout: "earlier it's \n", stderr: '' });
  expect(engine.calls).toEqual(['exec']);
});

it.each([
  ['another release', undefined],
  ['a release without archives', '/opt/brokers/bin/contents'],
])('brings its archive once to a host of %s, and leaves the installed scripts', async (_, missing) => {
  const { engine, current } = await deployEarlierRelease();
  if (missing !== undefined) engine.write(missing, undefined);
  const answers = await Promise.all(['a', 'b'].map((input) => execScript(current, COMMAND, { input })));
  expect(answers.map(({ stdout }) => stdout)).toEqual(["current it's a\n", "current it's b\n"]);
  expect((await engine.exec('app', await locateScripts(current, COMMAND))).stdout).toBe("current it's \n");
  expect(engine.calls.filter((call) => call === 'cp')).toHaveLength(1);
  expect((await engine.exec('app', COMMAND)).stdout).toBe("earlier it's \n");
});

it('brings nothing to a container that is still starting, or for a command without scripts', async () => {
  const { engine, current } = await deployEarlierRelease();
  await execScript(current, ['true']);
  engine.write('/run/brokers/started', undefined);
  await execScript(current, COMMAND);
  expect(engine.calls).toEqual(['exec', 'exec']);
});
