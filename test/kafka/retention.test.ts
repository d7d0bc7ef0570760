import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

type Values = Readonly<Record<string, string>>;

interface Case {
  /** The configs of the topic `t` in the cluster (`own`) and in the code (`config`). */
  readonly own?: Values;
  readonly config?: Values;
  /** The properties of the running broker (`running`) and in the code (`given`). */
  readonly running?: Values;
  readonly given?: Values;
}

const PROGRAM = `
import json, sys
from kafka_retention import Defaults, broker_problems, topic_problems
def losses(case):
    given = case.get("given", {})
    defaults = Defaults(case.get("running", given), given, given)
    found = [*broker_problems(defaults)]
    return "; ".join([*found, *topic_problems("t", case.get("own", {}), case.get("config"), defaults)])
print(json.dumps([losses(case) for case in json.load(sys.stdin)]))`;

const FOR_EVER = { 'retention.ms': '-1' };
const COMPACT = { 'cleanup.policy': 'compact' };
const HOURS = (hours: number) => ({ 'log.retention.hours': String(hours) });

const REJECTED: readonly (readonly [string, Case])[] = [
  ["config: { 'cleanup.policy': 'compact', 'segment.ms': 5 }", { own: { ...COMPACT, 'segment.ms': '5' } }],
  ["config: { 'flush.ms': 1, 'retention.ms': -1 }", { own: FOR_EVER, config: { 'flush.ms': '1' } }],
  ['retention.ms=604800001', { own: { 'retention.ms': '604800001' } }],
  ["{ 'retention.ms': '9223372036854775807' }", { own: { 'retention.ms': '9223372036854775807' } }],
  ['retention.ms=7200000', { own: { 'retention.ms': '7200000' }, given: HOURS(1) }],
  ['retention.bytes=-1', { own: { 'retention.bytes': '-1' }, given: { 'log.retention.bytes': '1000' } }],
  ["{ 'cleanup.policy': '' }", { own: { 'cleanup.policy': '' } }],
  [
    'cleanup.policy=delete',
    { own: { 'cleanup.policy': 'delete' }, given: { 'log.cleanup.policy': 'compact' } },
  ],
  ['retention.ms=-1', { own: { ...COMPACT, ...FOR_EVER }, config: { 'cleanup.policy': 'compact, delete' } }],
  ['min.compaction.lag.ms=1', { own: { ...COMPACT, 'min.compaction.lag.ms': '1' }, config: COMPACT }],
  ['delete.retention.ms=86400001', { own: { 'delete.retention.ms': '86400001' }, config: COMPACT }],
  ['message.timestamp.type', { own: { 'message.timestamp.type': 'LogAppendTime' } }],
  ["add { 'log.retention.hours': 720 } to settings", { running: HOURS(720) }],
  ['removing log.retention.hours=-1', { running: HOURS(-1) }],
  ['removing log.cleanup.policy=compact', { running: { 'log.cleanup.policy': 'compact' } }],
  ['removing offsets.retention.minutes=600000', { running: { 'offsets.retention.minutes': '600000' } }],
  ["deploy the topic's config first", { config: FOR_EVER, running: {}, given: HOURS(1) }],
];

const TAKEN: readonly (readonly [string, Case])[] = [
  ['the same value', { own: FOR_EVER, config: FOR_EVER }],
  ['a shorter value in the code', { own: FOR_EVER, config: { 'retention.ms': '1' } }],
  ['another policy in the code', { own: COMPACT, config: { 'cleanup.policy': 'delete' } }],
  ['the end of a short retention', { own: { 'retention.ms': '1000', 'retention.bytes': '1000' } }],
  ['the end of a value that equals the default', { own: { 'retention.ms': '604800000' } }],
  ['a default that keeps as much', { own: FOR_EVER, running: {}, given: HOURS(-1) }],
  ['the end of compaction beside deletion', { own: { 'cleanup.policy': 'compact,delete' } }],
  ['the end of a retention that compaction ignores', { own: { ...COMPACT, ...FOR_EVER }, config: COMPACT }],
  ['a shorter default in the code', { running: HOURS(720), given: { 'log.retention.minutes': '1' } }],
  ['a longer default for offsets', { running: { 'offsets.retention.minutes': '20160' } }],
  ['the end of a short default', { running: HOURS(1) }],
  [
    'a shorter default beside a topic with its own',
    { own: FOR_EVER, config: FOR_EVER, running: {}, given: HOURS(1) },
  ],
  ['a value that Kafka will refuse', { running: {}, given: { 'log.retention.hours': 'long' } }],
];

describe('a deploy of Kafka', () => {
  const cases = [...REJECTED, ...TAKEN].map(([, each]) => each);
  let losses: string[];

  beforeAll(() => {
    const options = { cwd: join(__dirname, '../../lib/kafka/node'), input: JSON.stringify(cases) };
    losses = JSON.parse(execFileSync('python3', ['-B', '-c', PROGRAM], options).toString()) as string[];
  });

  it.each(REJECTED)('fails instead of deleting data for an unset option: %s', (message, each) => {
    expect(losses[cases.indexOf(each)]).toContain(message);
  });

  it.each(TAKEN)('accepts %s', (_, each) => {
    expect(losses[cases.indexOf(each)]).toBe('');
  });
});
