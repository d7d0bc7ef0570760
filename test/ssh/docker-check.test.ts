import { offerIn } from '../../lib/ssh/agent/check/docker-offer';
import { Finding } from '../../lib/rollout/agent/findings';
import { FACTS, findingsOf, serverWith } from './server-fixture';

const WITHOUT = FACTS.replace('docker 29.1.0\n', '');

function dockerOf(facts: string, offered = ''): Finding | undefined {
  return findingsOf(serverWith(facts, { offer: offerIn(offered) })).find(({ topic }) => topic === 'docker');
}

/** Lists the lines of the fix for a system that has no Docker. */
function fixFor(family: string, release: string, more = ''): readonly string[] {
  const facts = WITHOUT.replace('family debian', `family ${family}\nrelease ${release}\n${more}`);
  return dockerOf(facts)?.fix?.split('\n') ?? [];
}

describe('the Docker that a deploy would install', () => {
  it.each([
    ['26.1.5+dfsg1-9+b9 docker.io docker-cli\n', 'ok', 'installs docker.io, docker-cli (Docker 26.1.5)'],
    [
      '5:28.1.1-1~debian.12~bookworm docker-ce\n20.10.24+dfsg1-1 docker.io\n',
      'ok',
      'docker-ce (Docker 28.1.1)',
    ],
    ['3:19.03.15-3.el8 docker-ce\n24.0.5-1 moby-engine\n', 'ok', 'installs moby-engine (Docker 24.0.5)'],
    [
      '2:18.09.0-341.oe2203sp4 docker-engine\n',
      'FAILED',
      'docker-engine has Docker 18.09.0, which is too old',
    ],
    ['20.10.5+dfsg1-1+deb11u2 docker.io\n', 'FAILED', 'Docker 20.10.5, which is too old'],
    ['', 'FAILED', 'no package source of the machine offers it'],
  ])('from %j is %s', (offered, verdict, text) => {
    const found = dockerOf(WITHOUT, offered);
    expect(found?.verdict).toBe(verdict);
    expect(found?.text).toContain(text);
  });
});

describe('the commands that install Docker', () => {
  it('are complete for Rocky Linux', () => {
    expect(fixFor('rocky rhel centos fedora', '9.4')).toEqual([
      'install Docker CE as root (in China, from https://mirrors.aliyun.com/docker-ce instead of https://download.docker.com):',
      'curl -fsSL -o /etc/yum.repos.d/docker-ce.repo https://download.docker.com/linux/rhel/docker-ce.repo',
      "sed -i 's/$releasever/9/g' /etc/yum.repos.d/docker-ce.repo",
      'dnf install --allowerasing docker-ce docker-ce-cli containerd.io',
      'systemctl enable --now docker',
    ]);
  });

  it.each([
    ['almalinux rhel centos fedora', '10.0', 'download.docker.com/linux/rhel', 10],
    ['rocky rhel centos fedora', '8.10', 'download.docker.com/linux/rhel', 8],
    ['centos rhel fedora', '8', 'download.docker.com/linux/rhel', 8],
    ['centos rhel fedora', '9', 'download.docker.com/linux/centos', 9],
    ['centos rhel fedora', '7', 'download.docker.com/linux/centos', 7],
    ['fedora', '43', 'download.docker.com/linux/fedora', 43],
    ['rhel fedora', '8.10', 'download.docker.com/linux/rhel', 8],
    ['ol fedora', '9.5', 'download.docker.com/linux/rhel', 9],
    ['alinux rhel fedora centos anolis', '3', 'mirrors.aliyun.com/docker-ce/linux/rhel', 8],
    ['anolis rhel fedora centos', '8.9', 'mirrors.aliyun.com/docker-ce/linux/rhel', 8],
    ['anolis', '23.1', 'mirrors.aliyun.com/docker-ce/linux/rhel', 9],
    ['openEuler', '22.03', 'mirrors.aliyun.com/docker-ce/linux/rhel', 8],
    ['openEuler', '24.03', 'mirrors.aliyun.com/docker-ce/linux/rhel', 9],
    ['kylin', 'V10', 'mirrors.aliyun.com/docker-ce/linux/rhel', 8],
  ])('of %s %s use %s, release %i', (family, release, repository, like) => {
    const fix = fixFor(family, release).join('\n');
    expect(fix).toContain(` https://${repository}/docker-ce.repo\nsed -i 's/$releasever/${like}/g'`);
  });

  it('first remove Podman, or an engine that is too old', () => {
    expect(fixFor('rocky rhel', '9.4', 'docker podman')[1]).toBe('dnf remove podman-docker');
    expect(fixFor('kylin', 'V10', 'docker 18.09.0')[1]).toBe('dnf remove docker-engine docker-runc');
  });

  it.each([
    ['debian', '11', '/debian'],
    ['kylin debian', 'v10', '/debian'],
    ['ubuntu debian', '20.04', '/ubuntu'],
    ['sles suse', '15', ''],
  ])("give way to Docker's manual for %s", (family, release, page) => {
    expect(fixFor(family, release)).toEqual([
      `install Docker Engine 20.10.10 or later: https://docs.docker.com/engine/install${page}`,
    ]);
  });
});

it('names userns-remap, and how to get rid of it', () => {
  const found = dockerOf(`${FACTS}\nuserns-remap`);
  expect(found?.verdict).toBe('FAILED');
  expect(found?.fix).toContain('remove userns-remap from /etc/docker/daemon.json');
});
