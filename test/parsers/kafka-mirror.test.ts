import { listMirrorScripts } from '../../lib/kafka/mirror/program';
import { run } from '../../scripts/command';
import { provideSeries } from '../e2e/support/test-images';

it("the mirror's program compiles in its image, and starts with its main class", async () => {
  const script =
    "cat >/tmp/main.java && OWN_FOLDER=/tmp exec java -cp '/opt/kafka/lib/*' /tmp/main.java /missing";
  const options = ['--rm', '--interactive', '--network=none', '--entrypoint=sh'];
  const words = ['run', ...options, await provideSeries('4.3', 'mirror'), '-c', script];
  const { output } = await run('docker', words, { input: listMirrorScripts().at(-1)?.text ?? '' });
  expect(output).toMatch(/NoSuchFileException: \/missing[^]*at CheckedMirror\.main/);
});
