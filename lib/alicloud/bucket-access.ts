// The package root loads these modules on first use.
import { ramPolicy, ramRolePolicyAttachment } from '@cdktf/provider-alicloud';
import { Fn } from 'cdktf';
import { Construct } from 'constructs';
import { RoleAccess } from '../core/savable';

/** Settings of a `BucketAccess`. */
export interface BucketAccessProps extends RoleAccess {
  readonly role: string;
  /** Tells the policy's name from those of other deployments in the account. */
  readonly vpcId: string;
}

/** Lets a RAM role keep backups in one folder of an OSS bucket. */
export class BucketAccess extends Construct {
  public constructor(scope: Construct, id: string, { role, vpcId, bucket, prefix }: BucketAccessProps) {
    super(scope, id);
    const objects = ['GetObject', 'PutObject', 'DeleteObject', 'AbortMultipartUpload', 'ListParts'];
    const folder = prefix === '' ? bucket : `${bucket}/${prefix}`;
    const Statement = [
      { Effect: 'Allow', Action: ['oss:ListObjects'], Resource: [`acs:oss:*:*:${bucket}`] },
      {
        Effect: 'Allow',
        Action: objects.map((each) => `oss:${each}`),
        Resource: [`acs:oss:*:*:${folder}/*`],
      },
    ];
    const policy = new ramPolicy.RamPolicy(this, 'policy', {
      policyName: `backups-${Fn.substr(Fn.sha256(Fn.join(' ', [vpcId, this.node.addr])), 0, 16)}`,
      policyDocument: JSON.stringify({ Version: '1', Statement }),
      // A policy keeps five versions, and refuses a sixth.
      rotateStrategy: 'DeleteOldestNonDefaultVersionWhenLimitExceeded',
      force: true,
    });
    new ramRolePolicyAttachment.RamRolePolicyAttachment(this, 'attachment', {
      policyName: policy.policyName,
      policyType: 'Custom',
      roleName: role,
    });
  }
}
