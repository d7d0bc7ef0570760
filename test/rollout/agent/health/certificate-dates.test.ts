import { CERTIFICATE_LIST_PATH } from '../../../../lib/core/model/hosts/service';
import { STAGED_FOLDER } from '../../../../lib/rollout/agent/files/staged-check';
import { findRenewal } from '../../../../lib/rollout/agent/health/certificate-dates';
import { DeclaredService } from '../../../../lib/rollout/agent/request';
import { FakeEngine } from '../../../docker/fake-engine';

const [EXPIRED, VALID] = ['Jan  1 00:00:00 2001 GMT', 'Jan  1 00:00:00 2999 GMT'];
const declared = {
  scripts: [],
  files: [{ path: CERTIFICATE_LIST_PATH, text: 'tls.betweenNodes|/node.pem|/record.pem||client mutual\n' }],
} as unknown as DeclaredService;

it.each([
  { installed: EXPIRED, delivered: VALID, renewed: 'the certificate of tls.betweenNodes' },
  { installed: EXPIRED, delivered: EXPIRED, renewed: undefined },
  { installed: VALID, delivered: VALID, renewed: undefined },
])(
  'replacing a certificate until $installed by one until $delivered renews $renewed',
  async ({ installed, delivered, renewed }) => {
    const engine = new FakeEngine((line) => ({
      stdout: `/node.pem|subject=CN=mq|issuer=CN=ca|notAfter=${line.includes(STAGED_FOLDER) ? delivered : installed}\n`,
    }));
    expect(await findRenewal({ engine, container: 'mq-1', declared }, [])).toBe(renewed);
  },
);
