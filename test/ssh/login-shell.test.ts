import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { AfterMarker } from '../../lib/ssh/agent/attach';
import { SshClient } from '../../lib/ssh/agent/client';

const client = new SshClient('ops@10.0.0.11', {});

it('hands the login shell only plain arguments, and quotes that fish and csh read as sh does', () => {
  expect(client.argumentsFor('/run/brokers-agent/direct.1').at(-1)).toMatch(
    /^exec(?: (?:[\w/.-]+|'[^'\\!\n]*'))+$/,
  );
});

describe('the output of a tool', () => {
  const tool = Buffer.from([0, 255, ...Buffer.from('@mark:'), 10]);
  const all = Buffer.concat([Buffer.from('欢迎\n@mar@mark:'), tool]);

  it('begins after the first marker, wherever the stream is split', async () => {
    for (let at = 0; at <= all.length; at++) {
      const chunks = Readable.from([all.subarray(0, at), all.subarray(at)]);
      expect(await buffer(chunks.pipe(new AfterMarker('@mark:')))).toEqual(tool);
    }
  });

  it('is empty without the marker, and the rest is kept for the error', async () => {
    const filter = new AfterMarker('@other:');
    expect(await buffer(Readable.from([all]).pipe(filter))).toHaveLength(0);
    expect(filter.held).toEqual(all);
  });
});

it.each([
  [
    'welcome@brokers-login\nsudo: a password is required\n',
    '(sudo: a password is required): log in as root, or give',
  ],
  ['@brokers-login\nsudo: sorry, you must have a tty to run sudo\n', 'add Defaults:USER !requiretty'],
  [
    'fish: Unknown command\n',
    "its login shell does not run commands (fish: Unknown command): check the user's shell",
  ],
])('explains the failed login %j', (stderr, message) => {
  expect(client.failure(1, stderr).message).toContain(message);
});
