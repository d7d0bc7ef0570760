import { kafkaTool } from './administration';
import { KafkaLogin } from './client-process';

const GROUPS = 'consumer.group.ConsumerGroupCommand';

/** Offsets by `GROUP TOPIC`. The index is the partition. */
export type GroupOffsets = Readonly<Record<string, readonly number[]>>;

/** Reads the offsets that all groups have committed on `topics`. */
export async function readOffsets(login: KafkaLogin, ...topics: readonly string[]): Promise<GroupOffsets> {
  const described = await kafkaTool(login, GROUPS, '--describe', '--all-groups');
  const offsets: Record<string, number[]> = {};
  for (const [, group, topic = '', partition, offset] of described.matchAll(/^(\S+) +(\S+) +(\d+) +(\d+) /gm))
    if (topics.includes(topic)) (offsets[`${group} ${topic}`] ??= [])[Number(partition)] = Number(offset);
  return offsets;
}

/** Commits offsets for groups that have no members. */
export async function commitOffsets(login: KafkaLogin, offsets: GroupOffsets): Promise<void> {
  for (const [name, positions] of Object.entries(offsets)) {
    const [group, topic] = name.split(' ');
    for (const [partition, offset] of positions.entries()) {
      const target = [`--group=${group}`, `--topic=${topic}:${partition}`, `--to-offset=${offset}`];
      await kafkaTool(login, GROUPS, '--reset-offsets', '--execute', ...target);
    }
  }
}
