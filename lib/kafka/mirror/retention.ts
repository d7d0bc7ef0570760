import { valueOf } from '../../core/config/given-properties';
import { KafkaDeclarations } from '../declarations/declarations';
import { TopicDeclaration } from '../declarations/topic';
import { matches } from './properties';

type Config = 'cleanup.policy' | 'retention.ms' | 'retention.bytes';

/** Kafka's retention of seven days. */
const DEFAULT_HOURS = 168;

/**
 * Lists the topics that both clusters declare, and that the target would shorten although its `config` does
 * not say so. Records keep their timestamps, so the target would delete old ones as soon as they arrive.
 */
export function listRetentionProblems(
  patterns: readonly string[],
  source: KafkaDeclarations,
  target: KafkaDeclarations,
): string[] {
  return target.listTopics().flatMap((copy) => {
    const original = source.listTopics().find(({ name }) => name === copy.name);
    if (original === undefined || !patterns.some((pattern) => matches(pattern, copy.name))) return [];
    const [from, to] = [retentionOf(source, original), retentionOf(target, copy)];
    const missing = listShortened(from, to).filter((name) => copy.config?.[name] === undefined);
    if (missing.length === 0) return [];
    const config = missing.map((name) => `'${name}': '${from[name]}'`).join(', ');
    return (
      `topic ${copy.name} would delete records that the mirror's source still has: ` +
      `add ${config} to its config in the target, or set shorter values there explicitly`
    );
  });
}

function retentionOf({ settings }: KafkaDeclarations, { config }: TopicDeclaration): Record<Config, string> {
  const given = (name: string): string | undefined =>
    valueOf(settings.properties.broker, `log.${name}`)?.trim();
  const minutes = Number(
    given('retention.minutes') ?? 60 * Number(given('retention.hours') ?? DEFAULT_HOURS),
  );
  const read = (name: Config, fallback: string): string => config?.[name] ?? given(name) ?? fallback;
  return {
    'cleanup.policy': read('cleanup.policy', 'delete'),
    'retention.ms': read('retention.ms', String(Math.max(-1, minutes * 60_000))),
    'retention.bytes': read('retention.bytes', '-1'),
  };
}

function listShortened(from: Record<Config, string>, to: Record<Config, string>): readonly Config[] {
  const isNew = (policy: string): boolean =>
    to['cleanup.policy'].includes(policy) && !from['cleanup.policy'].includes(policy);
  if (isNew('delete') || isNew('compact')) return ['cleanup.policy'];
  if (!to['cleanup.policy'].includes('delete')) return [];
  const extentOf = (value: string): number => (Number(value) < 0 ? Infinity : Number(value));
  return (['retention.ms', 'retention.bytes'] as const).filter(
    (name) => extentOf(to[name]) < extentOf(from[name]),
  );
}
