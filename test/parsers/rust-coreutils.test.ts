// The official image of RabbitMQ 4.4 has the Rust coreutils, and so has a server with Ubuntu 26.04.
import { nodeScript } from '../../lib/core/node/script';
import { must } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { textFiles } from '../docs/repository';
import { provideRustCoreutilsBroker } from '../e2e/support/test-images';

/** Prints each line "PROGRAM OPTION" of $1 whose option the program does not know. */
const LIST_UNKNOWN = `cd "$(mktemp -d)"
  while read -r program option; do
    if "/usr/bin/$program" "$option" 1 --help 2>&1 </dev/null |
      grep -qE "unexpected argument '-|(invalid|unrecognized) option"; then echo "$program $option"; fi
  done <<<"$1"`;
/** The options that follow the first argument of these programs belong to another command. */
const WRAPPERS = ['env', 'nice', 'nohup', 'timeout'];
/** The shell has these built in. */
const BUILTINS = ['[', 'echo', 'false', 'kill', 'printf', 'pwd', 'test', 'true'];

let rustImage: string;

beforeAll(async () => {
  rustImage = await provideRustCoreutilsBroker();
});

function runIn(image: string, script: string, ...args: string[]): Promise<string> {
  const container = ['run', '--rm', '--network=none', '--entrypoint=bash', image];
  return must('docker', ...container, '-euc', script, 'bash', ...args);
}

/** Runs `script` with the Rust coreutils, beside the node's scripts `names`. */
function runBeside(names: readonly string[], script: string): Promise<string> {
  const install = `mkdir -p /opt/brokers/bin /etc/brokers && cd /opt/brokers/bin
    while (($#)); do printf %s "$2" >"$1" && chmod 755 "$1" && shift 2; done`;
  return runIn(rustImage, `${install}\n${script}`, ...names.flatMap((name) => [name, nodeScript(name).text]));
}

/** Lists "PROGRAM OPTION" for each call of one of `programs`, in a shell script or in a list of arguments. */
function listOptions(text: string, programs: readonly string[]): string[] {
  const calls = new RegExp(String.raw`(?<![\w./$-])(${programs.join('|')})(?= ([^|;&)\n]*))`, 'g');
  return [
    ...text
      .replace(/^\s*#.*/gm, '')
      .replace(/['"`], ['"`]/g, ' ')
      .matchAll(calls),
  ].flatMap(([, program = '', rest = '']) => {
    const own = WRAPPERS.includes(program) ? (/^(?:-\S+ )*/.exec(rest)?.[0] ?? '') : rest;
    return (own.match(/(?<!\S)--?[a-z][\w-]*/gi) ?? []).map((option) => `${program} ${option}`);
  });
}

it('knows every option that the scripts give to a program of the GNU coreutils', async () => {
  const programs = (await runIn(rustImage, 'coreutils --list'))
    .split('\n')
    .filter((program) => !BUILTINS.includes(program));
  const used = textFiles()
    .filter(({ path }) => /^(?:lib|images)\/.*\.(?:sh|ts|py)$/.test(path))
    .flatMap(({ text }) => listOptions(text, programs));
  expect(used).toEqual(expect.arrayContaining(['df -Pk', 'ln -sfn', 'timeout --kill-after']));
  const control = 'df -Pm';
  expect(used).not.toContain(control);

  const options = [...new Set([...used, control])].join('\n');
  const listUnknown = async (image: string): Promise<string[]> =>
    (await runIn(image, LIST_UNKNOWN, options)).split('\n');
  // What GNU does not know either belongs to another program, such as `docker rm` or `npm install`.
  const foreign = await listUnknown(engineImages().rabbitmq);
  expect((await listUnknown(rustImage)).filter((each) => !foreign.includes(each))).toEqual([control]);
});

it("writes a recovered cluster's cookies at each start", async () => {
  const output = await runBeside(
    ['rabbitmq-generation', 'rabbitmq-declared', 'rabbitmq-peers'],
    `printf 'khepri\\nrabbit@mq-1\\n' >/etc/brokers/cluster
    echo cookie >/var/lib/rabbitmq/.erlang.cookie
    for _ in 1 2; do RABBITMQ_NODENAME=rabbit@mq-1 ./rabbitmq-generation write-cookies; done
    stat -c '%a %U' /etc/rabbitmq/cookies && grep -c set_cookie /etc/rabbitmq/cookies`,
  );
  expect(output).toBe('400 rabbitmq\n6');
});

it('measures the free disk space in MiB', async () => {
  const output = await runBeside(
    ['rabbitmq-fits'],
    `printf '#!/bin/sh\\necho 1024 999999999 50 600 600 100 ok' >rabbitmq-eval && chmod 755 rabbitmq-eval
    echo $(($(stat -f -c '%a * %S' /var/lib/rabbitmq) >> 20))
    ! ./rabbitmq-fits 1024 disk memory 2>&1`,
  );
  const [, free, reported] = /^(\d+)\n.* only (\d+) MiB are free/.exec(output) ?? [];
  expect(Number(reported) / Number(free), output).toBeCloseTo(1, 0);
});

it.each([
  ['20370104030959Z', 2037],
  ['99991231235959Z', 9998],
])('reports a certificate that ends at %s', async (end, year) => {
  const output = await runBeside(
    ['reporter'],
    `openssl req -x509 -newkey ed25519 -noenc -subj /CN=a -not_after ${end} -keyout key -out pem 2>/dev/null
    echo 'tls|pem' >/etc/brokers/certificates
    ./reporter certificates`,
  );
  expect(new Date(1000 * Number(output.split(' ')[1])).getUTCFullYear()).toBe(year);
});
