import * as v from 'valibot';
import { explain, flag, path, section, text, wholeNumber } from './values';

const KIND = 'Type of storage. With `machines`, use `s3` or `folder`.';
const bucket = explain('Name of an existing bucket.', text);
const prefix = v.optional(explain('Folder in the bucket; its root when absent.', text));
const secret = v.optional(
  v.never('is a secret: remove it, and set the Terraform variable that the deploy asks for'),
);

const TARGET = v.variant(
  'kind',
  [
    section(
      {
        kind: v.pipe(v.literal('oss'), v.description(KIND)),
        bucket,
        prefix,
        region: v.optional(explain("Region of the bucket; the machines' region when absent.", text)),
        endpoint: v.optional(explain("OSS endpoint; the region's endpoint when absent.", text)),
      },
      { bucket: 'name the bucket' },
    ),
    section(
      {
        kind: v.pipe(v.literal('s3'), v.description(KIND)),
        endpoint: explain('Host of the S3 service. TLS is used unless it begins with `http://`.', text),
        bucket,
        prefix,
        region: v.optional(explain('Region of the bucket. By default, the service is asked for it.', text)),
        bucketInHost: v.optional(
          explain(
            'Whether the bucket is a part of the host name. By default it is for OSS, COS and Amazon S3.',
            flag,
          ),
        ),
        authority: v.optional(explain("PEM file of the CA that signed the service's certificate.", path)),
        accessKeyId: secret,
        secretAccessKey: secret,
      },
      { endpoint: 'name the host of the service', bucket: 'name the bucket' },
    ),
    section(
      {
        kind: v.pipe(v.literal('folder'), v.description(KIND)),
        path: explain('A folder that all machines share.', text),
      },
      { path: 'name the folder' },
    ),
  ],
  'must name the kind oss, s3 or folder: write e.g. { kind: oss, bucket: acme-backups }',
);

/** Describes the setting `backup`. */
export const BACKUP_SETTINGS = section(
  {
    to: explain('Where backups are stored.', TARGET),
    every: v.optional(
      explain(
        'Time between two backups, e.g. 30m or 1d; 6h when absent.',
        v.pipe(
          v.string('must be e.g. 30m, 6h or 1d'),
          v.regex(/^[1-9]\d{0,3}[mhd]$/, 'must be e.g. 30m, 6h or 1d'),
        ),
      ),
    ),
    keep: v.optional(
      explain('Number of backups to keep for each cluster; 28 when absent.', wholeNumber(1, 1000)),
    ),
    givenKey: v.optional(
      explain('Takes the encryption key from the variable `backup_key` instead of generating it.', flag),
    ),
    key: secret,
    snapshots: v.optional(
      explain(
        "Schedules ECS snapshots of the clusters' data disks, which hold the messages. Only on Alibaba Cloud.",
        section({
          hours: v.optional(
            explain(
              'Hours of each day in UTC+8; [3] when absent.',
              v.array(wholeNumber(0, 23), 'must be a list'),
            ),
          ),
          keepDays: v.optional(explain('Days to keep a snapshot; 7 when absent.', wholeNumber(1, 65_535))),
        }),
      ),
    ),
  },
  { to: 'write e.g. { kind: oss, bucket: acme-backups }' },
);

export type TargetSettings = v.InferOutput<typeof TARGET>;
