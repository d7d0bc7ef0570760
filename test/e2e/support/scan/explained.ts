import { ScanResult } from './checkov';

/** A scanner finding that is accepted, with the reason. */
export interface ExplainedFinding {
  /** The id of the rule. */
  readonly rule: string;
  /** Which resources it is about. @default all */
  readonly resources?: RegExp;
  /** Which lines of the stack it is about. @default all */
  readonly lines?: RegExp;
  readonly reason: string;
}

/** Whether `finding` is explained by `explanation`. */
export function explains(
  { rule, resources = /./, lines = /^/ }: ExplainedFinding,
  finding: ScanResult,
): boolean {
  return rule === finding.rule && resources.test(finding.resource) && lines.test(finding.line);
}

/** The numbers of checkov's checks that each look for one port that is open to everyone. */
const PORT_CHECKS = [2, 3, 45, 46, 47, 48, 49, 50, 51, 52, 53, 54, 55, 56, 57];

/** Every finding in a stack of `stacks/prod.ts`, whatever its settings. */
export const EXPLAINED: readonly ExplainedFinding[] = [
  ...PORT_CHECKS.map((number) => ({
    rule: `CKV_ALI_${number}`,
    resources: /_deny-(tcp|udp)-from-members_/,
    reason:
      'A rule that drops, among the proxies: this one of the scanner takes every rule for one that admits. VRRP can only be opened as all protocols with the ports taken away again.',
  })),
  ...Object.entries({
    CKV_ALI_6:
      'The archives hold public software and no secret. `imageBucket` names a bucket with a key of its own.',
    CKV_ALI_10: 'An archive has the digest of its recipe in its name, and a deploy can build it again.',
    CKV_ALI_11:
      'Machines read over the internal endpoint of their region, which acceleration does not serve.',
    CKV_ALI_12:
      'Access logs need a second bucket, which the account chooses. `imageBucket` names a bucket that has them.',
  }).map(([rule, reason]) => ({ rule, resources: /_image-archives_bucket-cn-hongkong_/, reason })),
  {
    rule: 'CKV_SECRET_6',
    lines: /^ *"[\w/-]*(secrets": "[0-9a-f]{12}|password": "KMS secret \\"[\w-]+\\")",?$/,
    reason:
      'These are no secrets: one is the digest of a script, and the other is the name of a secret in KMS.',
  },
  {
    rule: 'BROKERS_DATA_DISK_OWN_KEY',
    reason:
      'They are encrypted with the key of the disk service, which needs no KMS of the account. `kmsKey` in the settings names another.',
  },
  {
    rule: 'BROKERS_DATA_DISK_SNAPSHOTS',
    reason:
      'What a quorum queue holds is on the disks of all members. A member that comes back with an old disk has forgotten votes and confirmed messages: a snapshot would be restored to harm. Definitions are in the stack. A single broker, which has no other members, gets a policy from outside for the disk that is named after it.',
  },
  {
    rule: 'BROKERS_SLB_TLS',
    reason:
      'AMQP is passed through at layer 4 inside the VPC, to networks that the settings name. A classic load balancer ends TLS for HTTP only.',
  },
  {
    rule: 'BROKERS_NLB_TLS',
    reason: 'AMQP is passed through at layer 4 inside the VPC, to networks that the settings name.',
  },
  {
    rule: 'BROKERS_VPC_FLOW_LOG',
    reason:
      'Where logs of an account go, and for how long, is decided for the account and not for one stack of it; the flow log of a VPC can be added from outside.',
  },
];
