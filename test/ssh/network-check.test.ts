import { NetworkCheck } from '../../lib/ssh/agent/check/network-check';
import { SshRequest } from '../../lib/ssh/agent/request';
import { FACTS, groups, serverWith } from './server-fixture';

const [TARGET, SOURCE] = ['10.0.0.11', '10.0.0.12'];
const PORT = 35_672;

/** Tests one connection. The probe prints `listening` on its target, and gets `answer` on its source. */
async function listFailures(listening: string, answer: string): Promise<readonly string[]> {
  const servers = [TARGET, SOURCE].map((address) => {
    const print = (command: string): string => {
      if (command.includes('listen')) return address === TARGET ? listening : '77';
      return `${TARGET}:${PORT} ${answer}`;
    };
    const exec = (command: string): object => ({ code: 0, stdout: print(command), stderr: '' });
    return serverWith(`${FACTS}\npython /usr/bin/python3`, { address, machine: { exec } });
  });
  const request = {
    pool: { name: 'shop' },
    groups: groups.map(({ hosts }) => ({ hosts })),
    rules: [{ protocol: 'tcp', from: PORT, to: PORT, address: TARGET, source: SOURCE }],
    scripts: { probe: 'probe' },
  } as unknown as SshRequest;
  const findings = await new NetworkCheck(request, servers).findings();
  return findings.filter(({ verdict }) => verdict !== 'ok').map(({ text }) => text);
}

describe('the check of the network between servers', () => {
  it.each([
    ['77', 'open'],
    [`77\nbusy ${PORT}`, 'refused'],
  ])('passes if the listener prints %j, and the port is %s', async (listening, answer) => {
    expect(await listFailures(listening, answer)).toEqual([]);
  });

  it.each([
    ['77', 'refused'],
    ['77\nbusy 5672', 'refused'],
    [`77\nbusy ${PORT}`, 'silent'],
  ])('fails if the listener prints %j, and the port is %s', async (listening, answer) => {
    expect(await listFailures(listening, answer)).toEqual([`cannot reach ${PORT} on ${TARGET}`]);
  });
});
