import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from '../docs/repository';

/** A thread cannot change its time zone, so a process reads the value with the options of both commands. */
const PROGRAM = `
Date.now = () => Date.parse('2027-01-08T00:00:00Z');
const read = (command, name, toSeconds) => {
  try {
    const value = command.options.find(({ long }) => long === name).parseArg(process.argv[1]);
    return new Date(1000 * toSeconds(value)).toISOString().replace('.000', '');
  } catch ({ message }) {
    return message.split(' ', 1)[0] === 'Expected' ? 'not a time' : message.split('.', 1)[0];
  }
};
console.log(JSON.stringify({
  since: read(require('./logs').logsCommand(), '--since', (seconds) => Date.now() / 1000 - seconds),
  at: read(require('./backup/restore').restoreCommand(), '--at', ({ from }) => from),
}));`;

it.each([
  ['2027-01-07', '2027-01-06T16:00:00Z'],
  ['2027/1/7', '2027-01-06T16:00:00Z'],
  ['2026-12-24T03:00', '2026-12-23T19:00:00Z'],
  ['2026-12-24 18:00', '2026-12-24T10:00:00Z'],
  ['2026-12-24T18:00:00Z', '2026-12-24T18:00:00Z'],
  ['2027-01-07T10:00:05.123456789Z', '2027-01-07T10:00:05Z'],
  ['2027-01-07 10:00 -05:30', '2027-01-07T15:30:00Z'],
  // China had summer time until 1991.
  ['1990-07-01', '1990-06-30T15:00:00Z'],
  ['2027-01-07 10:00 CST', 'not a time'],
  ['2026-02-30', 'There is no such date or time'],
])('in Shanghai, logs --since and restore --at both read %s as: %s', (text, start) => {
  const output = execFileSync(process.execPath, ['--eval', PROGRAM, text], {
    cwd: join(ROOT, 'dist/lib/command'),
    env: { TZ: 'Asia/Shanghai' },
    encoding: 'utf8',
  });
  expect(JSON.parse(output)).toEqual({ since: start, at: start });
});
