import { DeclaredPoolGroup } from '../../lib/machine/agent/pool/request';
import { imageTestRuns } from '../../lib/ssh/agent/check/image-test-runs';
import { FULL } from '../machine/boot/container-units';

function testRunsOf(...services: readonly (readonly [need: string, openFiles: number])[]) {
  const declared = services.map(([need, openFiles]) => ({
    image: { name: 'app:1', kind: 'app', needs: { [need]: 'true' } },
    settings: { ...FULL.settings, openFiles },
  }));
  const groups = [{ hosts: [{ name: 'app-1', address: '10.0.0.11', services: declared }] }];
  return imageTestRuns(groups as unknown as DeclaredPoolGroup[], '10.0.0.11');
}

it('tests an image with the network and limits of its unit, and without its folders', () => {
  expect(testRunsOf(['bash', 4096])[0]?.options.join(' ')).toBe(
    '--rm --init --network host --pull never --hostname app-1 --security-opt label=disable ' +
      '--log-driver=json-file --log-opt=max-size=10m --log-opt=max-file=3 --user 0 --cap-drop ALL ' +
      '--cap-add CHOWN --cap-add SETUID --security-opt no-new-privileges ' +
      '--ulimit nofile=4096:4096 --memory 2048m --memory-swap 2048m',
  );
});

it('tests services with the same image and limits together', () => {
  const trials = testRunsOf(['bash', 4096], ['perl', 4096], ['awk', 8192]);
  expect(trials.map(({ image }) => Object.keys(image.needs).slice(1))).toEqual([['bash', 'perl'], ['awk']]);
});
