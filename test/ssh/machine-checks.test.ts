import { tableOf } from '../../lib/rollout/agent/findings';
import { factsIn, Server } from '../../lib/ssh/agent/check/server';
import { FACTS, findingsOf, groups, serverWith, service } from './server-fixture';

function problemsOf(server: Server): string[] {
  return findingsOf(server).flatMap(({ topic, verdict }) => (verdict === 'ok' ? [] : `${topic} ${verdict}`));
}

describe('the check of a machine', () => {
  it.each([
    ['29.1.0', '20.10.24+dfsg1', []],
    ['29.1.0', '20.10.9', ['docker FAILED']],
    ['29.1.0', 'silent /usr/bin/docker', ['docker FAILED']],
    ['29.1.0', 'podman', ['docker FAILED']],
    ['name 127', 'rebooter unattended-upgrades\nname 127', ['updates warning']],
    ['name 127', 'upgrader dnf-automatic\nname 127', ['updates warning']],
    ['name 127', 'journal volatile\nname 127', ['logs warning']],
    ['docker 29.1.0', '', ['docker FAILED']],
    ['family debian', 'family kylin', ['system warning']],
    ['family debian', 'missing systemd', ['system FAILED']],
    ['1.1 server', '1.1 server cache-1', ['address FAILED']],
    ['22 program sshd', '6379 container shop.cache-1.server', []],
    ['22 program sshd', '6379 container shopping', ['ports FAILED']],
    ['tcp 22', 'udp 6379', []],
    ['2097152', '524288', ['memory warning']],
    ['51200 10', '51200 90', ['disk warning']],
    ['name 127', 'kept mnesia\nname 127', ['data FAILED']],
    ['name 127', 'kept other-1\nkept .cdktf-brokers\nname 127', []],
    ['memory 1', 'memory 0', ['kernel warning']],
  ])('with "%s" as "%s" finds %j', (usual, other, problems) => {
    expect(FACTS).toContain(usual);
    expect(problemsOf(serverWith(FACTS.replace(usual, other)))).toEqual(problems);
  });

  it.each([
    [{ least: -20, most: 20 }, []],
    [{ least: 5, most: 6 }, ['clock warning']],
    [{ least: -100, most: -99 }, ['clock FAILED']],
  ])('with a clock that is ahead by %j finds %j', (ahead, problems) => {
    expect(problemsOf(serverWith(FACTS, { ahead }))).toEqual(problems);
  });

  it('lets a deploy reach a full machine that gets nothing new', () => {
    const full = FACTS.replace('51200 10', '0 100');
    expect(problemsOf(serverWith(full))).toEqual(['disk FAILED']);
    expect(problemsOf(serverWith(full, { units: [service.container], own: { record: { groups } } }))).toEqual(
      ['disk warning'],
    );
  });

  it('names the CPU architecture as Docker does', () => {
    expect(factsIn(FACTS).architecture).toBe('arm64');
  });

  it('prints once what all machines share', () => {
    const findings = ['a', 'b'].map(
      (machine) => ({ machine, topic: 'ports', verdict: 'ok', text: 'free' }) as const,
    );
    const full = {
      machine: 'b',
      topic: 'disk',
      verdict: 'FAILED',
      text: 'full',
      fix: 'make room:\nrm x',
    } as const;
    expect(tableOf([...findings, full], 2).split('\n')).toEqual([
      'CHECK  MACHINE  RESULT  FINDING',
      'ports  all      ok      free',
      'disk   b        FAILED  full',
      '                        -> make room:',
      '                           rm x',
    ]);
  });
});
