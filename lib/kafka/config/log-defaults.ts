import { valueOf } from '../../core/config/given-properties';
import { Properties } from '../../core/config/properties';
import { KafkaSettings } from '../settings';

const FLUSH = 'log.flush.interval.messages';
const SEGMENT_BYTES = 128 * 1024 * 1024;
/** A leap year. `kafka_retention.py` takes this number for the unset option. */
const OFFSETS_RETENTION_MINUTES = 366 * 24 * 60;

/** Makes brokers flush before they acknowledge, unless a power cut leaves a replica in another zone. */
export function flushDefaultOf({ spansZones }: KafkaSettings): Readonly<Record<string, string>> {
  return spansZones ? {} : { [FLUSH]: '1' };
}

/** Tells whether a topic with one replica needs a config of its own to flush. */
export function leavesFlushUnset({ spansZones, properties }: KafkaSettings): boolean {
  return spansZones && valueOf(properties.broker, FLUSH) === undefined;
}

/** Lists how a broker stores records and offsets, where that differs from Kafka's defaults. */
export function logDefaultsOf(settings: KafkaSettings, maxRequestBytes: number): Properties {
  return {
    ...flushDefaultOf(settings),
    // Retention deletes only closed segments. Kafka rejects a batch that is larger than a segment.
    'log.segment.bytes': Math.max(SEGMENT_BYTES, maxRequestBytes),
    'log.roll.hours': 24,
    'offsets.retention.minutes': OFFSETS_RETENTION_MINUTES,
  };
}
