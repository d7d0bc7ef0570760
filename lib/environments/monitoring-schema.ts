import * as v from 'valibot';
import { UNITS } from '../monitoring/additions';
import { addresses } from './server-schema';
import { about, alternatives, flag, oneOf, path, section, text, texts, threshold, whole } from './values';

const KINDS = ['dingTalk', 'feishu', 'weCom', 'slack', 'webhook', 'email'];
/** Each message that has these words leaves the value out, which could be a secret. */
const HIDDEN = 'got something else';

const secret = v.optional(v.never('is a secret: leave it out, and set the variable that a deploy asks for'));
const AUTHORITY = {
  authority: v.optional(about('PEM file of the authority that signed the server.', path)),
  certificateAuthority: v.optional(about('Deprecated: use `authority`.', path)),
};
const severity = v.optional(
  about('The least severity that it gets; warning when absent.', oneOf('critical', 'warning')),
);
const mention = v.optional(about('User ids, quoted phone numbers, or all, for critical alerts.', texts));
const cluster = v.optional(about('One of the names under clusters. Needed where there are several.', text));
/** A summary may have any quotes. */
const sentence = v.string('must be a text');
const expression = about('PromQL. $cluster stands for the name of the cluster.', text);

const RECEIVER = v.variant(
  'kind',
  [
    section({
      kind: v.picklist(['dingTalk', 'feishu']),
      signed: v.optional(about('Whether the robot asks for signatures, whose key is a secret too.', flag)),
      severity,
      mention,
      url: secret,
      secret,
    }),
    section({ kind: v.picklist(['weCom', 'slack']), severity, mention, url: secret }),
    section({ kind: v.literal('webhook'), ...AUTHORITY, severity, url: secret }),
    section(
      {
        kind: v.literal('email'),
        host: about('Name or IPv4 address of the SMTP server.', text),
        port: v.optional(whole(1, 65_535)),
        tls: v.optional(oneOf('starttls', 'implicit', 'none')),
        ...AUTHORITY,
        from: about("The sender's address.", text),
        to: about('Addresses that get the alerts.', texts),
        username: v.optional(about('Login at the server, whose password is a secret.', text)),
        severity,
        password: secret,
      },
      { host: 'name the SMTP server', from: "name the sender's address", to: 'list the addresses' },
    ),
  ],
  ({ input }) => {
    const got = typeof input === 'string' && /^[\w -]{1,20}$/.test(input) ? `got ${input}` : HIDDEN;
    return `must name the kind ${alternatives(KINDS)}, ${input === undefined ? 'got none' : got}: write e.g. { kind: dingTalk }`;
  },
);

/** Becomes a part of the names of its secrets. */
const receiverName = v.pipe(
  v.string(),
  v.regex(/^[a-z][a-z0-9]*$/, 'must be named with lower-case letters and digits'),
);

const CLOUD_MONITOR = v.pipe(
  section({
    contactGroups: v.optional(about('Names of contact groups that exist in CloudMonitor.', texts)),
    emails: v.optional(about('Addresses to make contacts of. Add new ones at the end.', texts)),
  }),
  v.check(
    ({ contactGroups = [], emails = [] }) => contactGroups.length + emails.length > 0,
    'must reach somebody, got nobody: list contactGroups or emails',
  ),
);

const THRESHOLD = section(
  {
    cluster,
    match: about('Queues, topics, or consumer groups of RocketMQ. * stands for any characters.', text),
    vhost: v.optional(about('RabbitMQ only; all vhosts when absent.', text)),
    backlog: threshold('RabbitMQ: messages in one queue.'),
    withoutConsumer: threshold('RabbitMQ: messages in one queue that has no consumer; 1 when absent.'),
    consumerLag: threshold('Kafka and RocketMQ: messages that a consumer group has not read.'),
    deadLetters: threshold('RocketMQ: unread dead letters of a consumer group.'),
  },
  { match: "write a pattern, e.g. 'orders.*'" },
);

const ALERT = section(
  {
    cluster,
    name: about('In PascalCase.', text),
    expression,
    summary: about('One sentence. {LABEL} stands for a label, and {value} for the value.', sentence),
    forSeconds: v.optional(about('How long it must last; 60 when absent.', whole(0, 3600, 'seconds'))),
    severity: v.optional(about('Is warning when absent.', oneOf('critical', 'warning'))),
  },
  { name: 'name the alert', expression: 'write its PromQL', summary: 'say what is wrong' },
);

const PANEL = section(
  {
    cluster,
    title: sentence,
    expression,
    legend: v.optional(about('Names each line; {host} when absent.', sentence)),
    unit: v.optional(oneOf(...UNITS)),
  },
  { title: 'name the panel', expression: 'write its PromQL' },
);

/** Describes the setting `monitoring`. */
export const MONITORING_SETTINGS = section({
  notify: v.optional(
    about(
      'Receivers of alerts by name. Their URLs, keys and passwords are secrets.',
      v.record(
        receiverName,
        RECEIVER,
        `must be receivers by name, ${HIDDEN}: write e.g. ops: { kind: dingTalk }`,
      ),
    ),
  ),
  heartbeat: v.optional(
    about(
      'Calls a URL once a minute while alerts can be sent. The URL is a secret.',
      v.boolean(`must be true or false, ${HIDDEN}: the URL is a secret, which a deploy asks for`),
    ),
  ),
  language: v.optional(about('Language of the alerts; en when absent.', oneOf('en', 'zh'))),
  manualUrl: v.optional(about("Address under which your team reads the manual's page on alerts.", text)),
  externalUrl: v.optional(about('Where people reach the dashboards, for the link in messages.', text)),
  thresholds: v.optional(about('Thresholds by a pattern of names.', v.array(THRESHOLD, 'must be a list'))),
  alerts: v.optional(about('Alerts of your own.', v.array(ALERT, 'must be a list'))),
  panels: v.optional(about('Charts of your own.', v.array(PANEL, 'must be a list'))),
  retentionDays: v.optional(
    about(
      'Days for which metrics are kept; 30 when absent, or what the disk holds.',
      whole(1, 36_500, 'days'),
    ),
  ),
  addresses,
  instanceType: v.optional(
    about("Instance type of the monitoring host. Defaults to the environment's.", text),
  ),
  dataDiskGiB: v.optional(about('Size of the disk for metrics; 40 when absent.', whole(20, 32_768, 'GiB'))),
  cloudMonitor: v.optional(
    about('Alarms of CloudMonitor for all machines and load balancers.', CLOUD_MONITOR),
  ),
});

/** The checked settings of `monitoring`. */
export type MonitoringSettings = v.InferOutput<typeof MONITORING_SETTINGS>;

/** The checked settings of one entry of `notify`. */
export type ReceiverSettings = v.InferOutput<typeof RECEIVER>;
