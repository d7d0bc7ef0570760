import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { CERTIFICATE_LIST_PATH } from '../../../../lib/core/model/hosts/service';
import { findFirstToExpire } from '../../../../lib/core/model/tls/certificate-expiry';
import { nodeScript } from '../../../../lib/core/node/script';
import { createDatesCommand, parseExpiries } from '../../../../lib/rollout/agent/health/certificate-dates';
import { GroupStatus } from '../../../../lib/rollout/agent/health/group-status';
import { DeclaredService } from '../../../../lib/rollout/agent/request';
import { addCertificateStatus } from '../../../../lib/rollout/operator/status/certificate-status';
import { chooseNextSteps } from '../../../../lib/rollout/status/next-steps';
import { statusText } from '../../../../lib/rollout/status/status-text';
import { verdictOf } from '../../../../lib/rollout/status/verdict';
import { INTERMEDIATE, Pairs } from '../../../command/certificates/pairs';

const HOST = { host: 'mq-1', service: 'broker', configuration: '3f2a91bc', differing: [], mayStop: true };
const HEALTHY: GroupStatus = { name: 'mq', state: 'healthy', hosts: [HOST] };
const BETWEEN_NODES = 'client mutual';
const pairs = new Pairs(['DNS:mq-1']);
const inDays = (days: number): Date => new Date(Date.now() + days * 86_400_000);
const issue = (days: number): string =>
  pairs.joined(pairs.issueUntil(`days${days}`, inDays(days))).certificate;

afterAll(() => {
  pairs.remove();
});

/** Runs the hosts' script for one line of their list of certificates. */
function askHost(line: string, status = HEALTHY, firstLine = ''): GroupStatus {
  const service = {
    files: [{ path: CERTIFICATE_LIST_PATH, text: `${line}\n` }],
  } as unknown as DeclaredService;
  const [, ...args] = createDatesCommand(service) ?? [];
  const expiries = parseExpiries(
    service,
    `${firstLine}\n${execFileSync('sh', ['-c', nodeScript('certificate-dates').text, 'sh', ...args], { encoding: 'utf8' })}`,
  );
  const whole = addCertificateStatus(
    status,
    expiries.map((each) => ({ ...each, ...HOST })),
  );
  return { ...whole, nextSteps: chooseNextSteps(whole, 'prod') };
}

it('says nothing of a certificate with 31 days left', () => {
  expect(askHost(`tls|${issue(31)}|/missing||`)).toEqual({ ...HEALTHY, nextSteps: [] });
});

it.each<[number, string, number, RegExp, boolean, boolean]>([
  [29, '', 0, /^mq is healthy[^]*warning: the certificate of tls expires on/, true, true],
  [-1, '', 1, /^mq is degraded[^]*the certificate of tls expired on/, false, true],
  [-1, BETWEEN_NODES, 1, /^mq is degraded[^]*expired on/, true, false],
  [-1, 'mutual', 1, /^mq is degraded[^]*expired on/, false, false],
])(
  'reports a certificate with %i days left and the traits "%s"',
  (days, traits, code, text, connects, mayStop) => {
    const status = askHost(`tls|${issue(days)}|/missing||${traits}`);
    expect(statusText([status])).toMatch(text);
    expect(verdictOf([status], 'prod').code).toBe(code);
    expect([status.partialOutage === undefined, status.hosts[0]?.mayStop]).toEqual([connects, mayStop]);
  },
);

it('advises the renewal, and no recovery', () => {
  const hosts = [{ ...HOST, problem: 'has no majority', causes: [{ name: 'needs-recovery' }] }];
  const status = askHost(`tls|${issue(-1)}|||${BETWEEN_NODES}`, { ...HEALTHY, hosts });
  expect(status.nextSteps).toMatchObject([
    { cause: 'certificate-expired', command: 'npx cdktf deploy prod' },
  ]);
});

it('goes by the previous certificate while the server has not loaded the installed one', () => {
  const line = `tls|${issue(90)}|${issue(-1)}||`;
  expect([askHost(line).state, askHost(line, HEALTHY, 'unapplied').state]).toEqual(['healthy', 'degraded']);
});

it('names an expired intermediate CA in the chain', () => {
  const issuer = pairs.issueUntil('intermediate', inDays(-1), INTERMEDIATE);
  const { certificate } = pairs.issue('signed', { issuer });
  writeFileSync(certificate, readFileSync(issuer.certificate), { flag: 'a' });
  expect(askHost(`tls|${certificate}|||`).expiredCertificates?.join()).toMatch(/^the CA of tls expired on/);
});

it.each([
  ['its CA', ['ca ca 2030'], '2030'],
  ['no unrelated CA', ['ca ca 2050', 'old old 2020'], '2040'],
  ['no previous CA of the same name', ['ca ca 2020', 'ca ca 2050'], '2040'],
  ['the root above its CA', ['ca root 2050', 'root root 2030'], '2030'],
  ['CAs that have signed each other', ['ca other 2050', 'other ca 2030'], '2030'],
])('lets a certificate expire with %s', (_, lines, year) => {
  const issuers = lines.map((line) => {
    const [subject = '', issuer = '', validTo = ''] = line.split(' ');
    return { subject, issuer, validTo };
  });
  expect(findFirstToExpire({ subject: 'mq', issuer: 'ca', validTo: '2040' }, issuers).validTo).toBe(year);
});
