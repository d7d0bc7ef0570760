/** A row of the speed table: a user's question, and the measurement that answers it. */
export interface Question {
  readonly what: string;
  /** The title of a benchmark. */
  readonly part: string;
  /** A measurement of that part, or one of its figures in seconds. */
  readonly answer: string;
  /** Another measurement to compare with, and the label that follows its value. */
  readonly beside?: readonly [answer: string, words: string];
}

/** The rows of the speed table, in order. */
export const QUESTIONS: readonly Question[] = [
  { what: 'Install from a git URL', part: 'Newcomer', answer: 'install from a git URL' },
  {
    what: 'RabbitMQ: empty folder to a cluster, without a registry',
    part: 'Newcomer',
    answer: 'empty folder to serving',
  },
  {
    what: 'RabbitMQ: the first `npm run demo`, without a registry',
    part: 'Demo',
    answer: 'first demo',
  },
  {
    what: 'RabbitMQ: `cdktf diff` of five hosts, without changes',
    part: 'Diff',
    answer: 'empty diff',
    beside: ['one Docker network', 'for one Docker network alone'],
  },
  {
    what: 'RabbitMQ: `status` of five hosts',
    part: 'Status',
    answer: 'status of five hosts',
    beside: ['first status, with the synth', 'with a synth'],
  },
  {
    what: 'RabbitMQ: `status` with 1,000 quorum queues',
    part: 'Queues',
    answer: 'status, 1,000 queues',
    beside: ['status, 100 queues', 'with 100'],
  },
  {
    what: 'RabbitMQ: restart three brokers with 1,000 quorum queues',
    part: 'Queues',
    answer: 'rolling restart, 1,000 queues',
    beside: ['rolling restart, 100 queues', 'with 100'],
  },
  {
    what: 'RabbitMQ: deploy three brokers and two proxies',
    part: 'Deploy',
    answer: 'cdktf deploy',
    beside: ['docker run', 'with plain `docker run`'],
  },
  ...(
    [
      ['first deploy', 'three bare servers to a cluster'],
      ['preview', '`cdktf diff` without changes'],
      ['one more queue', 'add a queue'],
      ['rolling restart', 'a rolling restart'],
    ] as const
  ).map(([step, what]): Question => ({
    what: `RabbitMQ over SSH: ${what}`,
    part: 'Servers',
    answer: `cdktf: ${step}`,
    beside: [`playbook: ${step}`, 'with an Ansible playbook'],
  })),
  { what: 'RocketMQ: deploy two groups of two brokers', part: 'RocketMQ', answer: 'cdktf deploy' },
  {
    what: 'RabbitMQ: boot five ECS machines until healthy',
    part: 'Boot',
    answer: 'boot to healthy',
    beside: ['empty user data', 'for empty machines'],
  },
  {
    what: 'RabbitMQ: restart one broker in a deploy',
    part: 'Day two',
    answer: 'day two: seconds a broker that restarts',
  },
  { what: 'RabbitMQ: grow from three nodes to five', part: 'Day two', answer: 'three nodes become five' },
  { what: 'RabbitMQ: shrink from five nodes to three', part: 'Day two', answer: 'five nodes become three' },
  {
    what: 'RabbitMQ: longest publisher wait during these three',
    part: 'Day two',
    answer: 'day two: longest wait of all, seconds',
  },
  {
    what: 'RabbitMQ: send to a quorum queue through the proxies',
    part: 'Throughput',
    answer: 'through our proxies',
    beside: ['direct to the first broker', 'without proxies'],
  },
  {
    what: 'RabbitMQ: send with monitoring, in a separate run',
    part: 'Monitoring',
    answer: 'with monitoring',
    beside: ['without monitoring', 'without'],
  },
  {
    what: 'RocketMQ: send through the proxies',
    part: 'RocketMQ',
    answer: 'through the proxies',
    beside: ['direct to the brokers', 'without proxies'],
  },
  ...['one sender', '64 senders'].map((senders): Question => ({
    what: `RocketMQ: send directly, with ${senders}`,
    part: "RocketMQ's flush",
    answer: `${senders}, flushed`,
    beside: [`${senders}, ASYNC_FLUSH`, 'without flushing'],
  })),
  {
    what: 'RocketMQ: `status` of three hosts',
    part: 'Status of each product',
    answer: 'rocketmq: status',
    beside: ['rocketmq: cdktf synth', 'for `cdktf synth`'],
  },
  {
    what: 'Kafka: `status` of three hosts',
    part: 'Status of each product',
    answer: 'kafka: status',
    beside: ['kafka: cdktf synth', 'for `cdktf synth`'],
  },
  ...['RabbitMQ, full', 'RabbitMQ, a tenth', 'Kafka, a tenth', 'RocketMQ, a tenth'].map(
    (cluster): Question => ({
      what: `${cluster.replace(', a tenth', ' with 10% of that data').replace(', full', ' with the data of [Full clusters](#full-clusters)')}: a rolling change`,
      part: 'Rolling changes',
      answer: `${cluster}: cdktf deploy`,
      beside: [`${cluster}: script`, 'with a script'],
    }),
  ),
  {
    what: 'RocketMQ: CPU time per second without clients',
    part: 'Idle RocketMQ',
    answer: 'CPU time per second',
  },
  {
    what: 'Kafka: send with `acks=all`',
    part: 'Kafka',
    answer: 'our cluster',
    beside: ['without flushing', 'without flushing'],
  },
  {
    what: 'Kafka: wait for one send',
    part: 'Kafka',
    answer: 'one send',
    beside: ['one send without flushing', 'without flushing'],
  },
  {
    what: 'Kafka: send without flushing',
    part: 'Kafka',
    answer: 'without flushing',
    beside: ['the cluster by hand', 'on a manually built cluster'],
  },
  {
    what: 'Valkey: back up 1 GB',
    part: 'Backup',
    answer: 'backup of 1 GB',
    beside: ['backup of 100 MB', 'for 100 MB'],
  },
  { what: 'Synthesise 300 nodes', part: 'Synth', answer: '300 nodes', beside: ['30 nodes', 'for 30'] },
  {
    what: 'Plan 4,000 queues with their bindings',
    part: 'Plans',
    answer: 'first plan, 4,000 queues',
    beside: ['first plan, 1,000 queues', 'for 1,000'],
  },
];
