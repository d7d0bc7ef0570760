import { describe, expect, it } from 'vitest';
import { explainBuildFailure } from '../../lib/images/debian-base';

const BASE = {
  name: 'debian:trixie',
  suite: 'trixie',
  architecture: 'arm64',
  mirror: 'http://mirror.example/debian',
};

describe('a failed build of the Debian base image', () => {
  it.each([
    'E: install arch-test for foreign architecture support',
    'E: arm64 can neither be executed natively nor via qemu user emulation with binfmt_misc',
  ])('names the architecture and the packages for "%s"', (reason) => {
    const message = explainBuildFailure(BASE, reason);
    expect(message).toMatch(/^Debian for arm64 .* arch-test and qemu-user-static/);
    expect(message).toContain(reason);
    expect(message).not.toContain(BASE.mirror);
  });

  it('names the mirror for any other reason', () => {
    expect(explainBuildFailure(BASE, 'E: mmdebstrap failed to run')).toBe(
      `Debian cannot be built from ${BASE.mirror}; set another mirror in mirrors: E: mmdebstrap failed to run`,
    );
  });
});
