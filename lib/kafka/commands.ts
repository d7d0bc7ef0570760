import { SCRIPTS_DIRECTORY } from '../core/model/hosts/service';
import { ProductCommands, Recovery } from '../core/model/product/operator';

/** The entry point of the scripts. */
export const NODE = `${SCRIPTS_DIRECTORY}/kafka-node`;
/** Classes below `org.apache.kafka.tools`, by the name of Kafka's own script. */
const TOOLS = {
  'kafka-topics': 'TopicCommand',
  'kafka-consumer-groups': 'consumer.group.ConsumerGroupCommand',
  'kafka-configs': 'ConfigCommand',
  'kafka-acls': 'AclCommand',
  'kafka-get-offsets': 'GetOffsetShell',
  'kafka-metadata-quorum': 'MetadataQuorumCommand',
  'kafka-console-producer': 'ConsoleProducer',
  'kafka-console-consumer': 'consumer.ConsoleConsumer',
};

/** Reads the programs behind `cli`, `status` and `drill`. */
export function kafkaCommands(): ProductCommands {
  const tools = Object.entries(TOOLS).map(([name, tool]) => [name, [NODE, 'cli', tool]] as const);
  return {
    tools: Object.fromEntries(tools),
    drill: [NODE, 'drill'],
    takesWrites: [NODE, 'takes-writes'],
    progress: [NODE, 'move-progress'],
    warnings: [NODE, 'warnings'],
    remedies: {
      'disk-full': [
        {
          text:
            'Enlarge the disk of {hosts}, or lower diskFreeLimitMiB to gain time. A shorter retention frees ' +
            "closed segments within 6 minutes, but a partition's open segment stays until its newest " +
            'message is older than retention.ms. After changing the code',
          next: 'deploy',
        },
      ],
      'writes-resuming': [
        {
          text: 'Producers of {cluster} resume within 15 s if a controller is active. To check that',
          next: 'status',
        },
      ],
      'writes-denied': [
        {
          text: 'To remove the ACL that stops all producers of {cluster}',
          next: 'cli {cluster} -- kafka-acls --remove --force --deny-principal "User:*" --operation Write --topic "*"',
        },
      ],
    },
    recover: describeRecovery(),
    backlogs: [NODE, 'backlogs'],
    singleReplicas: {
      command: [NODE, 'single-replicas'],
      what: 'topics',
      advice:
        'To keep them available, declare each with replicationFactor: 3 and its current config, ' +
        'but min.insync.replicas no higher than 2. Producers may wait while a topic is copied: ' +
        'see node_modules/cdktf-brokers/docs/kafka.md#topics-with-too-few-replicas',
    },
  };
}

/** Reads the program behind `recover`, which dedicated controllers have too. */
export function describeRecovery(): Recovery {
  return {
    command: [NODE, 'recovery'],
    survivorLimit:
      'Without a majority of its hosts, Kafka serves neither producers with acks=all nor consumer groups. ' +
      'Bring back or replace the other machines, and deploy.',
  };
}
