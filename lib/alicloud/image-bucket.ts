// The package root loads these modules on first use. Stacks with a registry need none.
import { ossBucket, ramPolicy, ramRole, ramRolePolicyAttachment } from '@cdktf/provider-alicloud';
import { AssetType, Fn, Lazy, TerraformAsset, TerraformResource, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { ErrorSubject, ValidationError } from '../core/model/errors';
import { assertOptions, defined } from '../core/model/options';
import { isUnresolved } from '../core/model/unresolved';
import { TerraformData } from '../core/terraform/terraform-data';
import { Mirrors } from '../images/mirrors';
import { orderFor, RECIPES_FOLDER } from '../images/recipes';
import { WantedImage } from '../images/wanted-image';
import { AgentProgram } from '../rollout/delivery/agent-program';
import type { ImageUpload } from './agent/image-upload';
import { EcsPlatformProps, ExistingImageBucket } from './ecs-platform-props';
import { OPTIONS } from './options.generated';
import { BUCKET_NAME } from './oss-backend';
import { providerIdentity } from './provider-identity';
import { tagsOf } from './tags';

/** All names of the package's images begin with this folder, and so do their archives. */
const FOLDER = 'cdktf-brokers';
/** Keeps the name within the 63 characters of a bucket. */
const MOST_OF_STACK = 36;

/** Settings of an `ImageBucket`. */
export interface ImageBucketProps {
  readonly platform: Pick<EcsPlatformProps, 'network' | 'imageBucket' | 'ramRole'>;
  readonly region: string;
  readonly agent: AgentProgram;
  readonly tags: Readonly<Record<string, string>>;
  readonly mirrors: Mirrors;
  /** Is asked at synth. */
  readonly images: () => readonly WantedImage[];
}

/** The OSS bucket through which images reach machines, and the RAM role that reads it. */
export class ImageBucket extends Construct {
  /** Name of the bucket, usually a token. */
  public readonly name: string;
  /** Name of the machines' role. */
  public readonly role: string;
  /** All archives are there, and the role may read them. */
  public readonly filled: TerraformData;

  public constructor(
    scope: Construct,
    id: string,
    private readonly props: ImageBucketProps,
  ) {
    super(scope, id);
    const { imageBucket: existing, ramRole: given } = props.platform;
    const name = this.uniqueName();
    // A new bucket is private. It holds only what a deploy can build again, so a destroy may empty it.
    this.name =
      existing?.name ??
      new ossBucket.OssBucket(this, 'bucket', {
        bucket: name,
        forceDestroy: true,
        ...tagsOf(this, props.tags),
      }).id;
    this.role = given ?? this.createRole(name);
    // RAM gets no tags: accounts of the international site cannot tag a policy.
    const policy = new ramPolicy.RamPolicy(this, 'policy', {
      policyName: name,
      policyDocument: allowing({
        Action: ['oss:GetObject'],
        Resource: [`acs:oss:*:*:${this.name}/${FOLDER}/*`],
      }),
    });
    this.filled = this.createUpload(
      new ramRolePolicyAttachment.RamRolePolicyAttachment(this, 'reading', {
        policyName: policy.policyName,
        policyType: 'Custom',
        roleName: this.role,
      }),
    );
  }

  /** All accounts share the names of buckets. No other account has this VPC's id. */
  private uniqueName(): string {
    const stack = TerraformStack.of(this).node.id.toLowerCase().slice(0, MOST_OF_STACK);
    const digest = Fn.sha256(Fn.join(' ', [this.props.platform.network.vpcId, this.node.addr]));
    return [...(stack.match(/[a-z0-9]+/g) ?? []), 'images', Fn.substr(digest, 0, 16)].join('-');
  }

  private createRole(roleName: string): string {
    return new ramRole.RamRole(this, 'role', {
      roleName,
      assumeRolePolicyDocument: allowing({
        Action: 'sts:AssumeRole',
        Principal: { Service: ['ecs.aliyuncs.com'] },
      }),
    }).id;
  }

  private createUpload(reading: TerraformResource): TerraformData {
    const { platform, region, agent, mirrors, images } = this.props;
    const recipes = new TerraformAsset(this, 'recipes', { path: RECIPES_FOLDER, type: AssetType.DIRECTORY });
    const request = (): ImageUpload => ({
      bucket: this.name,
      region,
      ...defined({ endpoint: platform.imageBucket?.endpoint, identity: providerIdentity(reading) }),
      recipes: recipes.path,
      mirrors,
      images: images().map(({ name, kind, series: version, architecture }) => ({
        name,
        order: orderFor(this, { kind, version }),
        architecture,
      })),
    });
    return new TerraformData(this, 'upload', {
      triggersReplace: {
        bucket: this.name,
        images: Lazy.anyValue({
          produce: () =>
            images()
              .map(({ name }) => name)
              .sort(),
        }),
      },
      input: Lazy.anyValue({ produce: request }),
      dependsOn: [reading],
      provisioners: [agent.onCreate('upload-images', { BROKERS_UPLOAD: '${jsonencode(self.input)}' })],
    });
  }
}

/** @throws ValidationError for an unknown option, and for a malformed name or endpoint */
export function assertExistingBucket(subject: ErrorSubject, bucket: ExistingImageBucket): void {
  assertOptions(subject, bucket, OPTIONS.ExistingImageBucket, 'imageBucket');
  const { name, endpoint } = bucket;
  if (!isUnresolved(name) && !BUCKET_NAME.test(name)) {
    throw new ValidationError(
      subject,
      `imageBucket.name must be 3 to 63 of a-z, 0-9 and inner hyphens, got "${name}": use the name of a bucket`,
    );
  }
  if (endpoint === undefined || isUnresolved(endpoint)) return;
  if (/^(?:https?:\/\/)?[\w.-]+(?::\d+)?\/?$/.test(endpoint)) return;
  throw new ValidationError(
    subject,
    `imageBucket.endpoint must be a host, got "${endpoint}": write e.g. oss-cn-hangzhou-internal.aliyuncs.com`,
  );
}

/** Renders a RAM policy of one statement. */
function allowing(statement: object): string {
  return JSON.stringify({ Version: '1', Statement: [{ Effect: 'Allow', ...statement }] });
}
