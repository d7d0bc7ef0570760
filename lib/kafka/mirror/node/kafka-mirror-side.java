import java.time.*;
import java.util.*;
import java.util.concurrent.ExecutionException;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** One of the two clusters. */
class Side {
  static final Duration TIMEOUT = Duration.ofSeconds(10);
  final String title;
  final Map<String, Object> settings = new HashMap<>();
  private Admin admin;
  private KafkaConsumer<byte[], byte[]> consumer;

  Side(String role, String alias, Properties properties) {
    for (String key : properties.stringPropertyNames())
      if (key.startsWith(alias + ".")) settings.put(key.substring(alias.length() + 1), properties.get(key));
    title = "the " + role + " " + settings.get("bootstrap.servers");
    for (String name : List.of("default.api.timeout.ms", "request.timeout.ms"))
      settings.put(name, (int) TIMEOUT.toMillis());
  }

  Admin admin() {
    return admin == null ? admin = Admin.create(settings) : admin;
  }

  KafkaConsumer<byte[], byte[]> consumer() {
    if (consumer != null) return consumer;
    Map<String, Object> own = new HashMap<>(settings);
    own.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest",
        "max.partition.fetch.bytes", 65_536, "fetch.max.bytes", 1 << 20, "allow.auto.create.topics", false));
    return consumer = new KafkaConsumer<>(own, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  Map<String, Topic> describe(Collection<String> names) throws ExecutionException, InterruptedException {
    var resources = names.stream().map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name)).toList();
    var descriptions = admin().describeTopics(names).allTopicNames().get();
    Map<String, Topic> topics = new TreeMap<>();
    admin().describeConfigs(resources).all().get().forEach((resource, config) ->
        topics.put(resource.name(), new Topic(descriptions.get(resource.name()).partitions().size(), config)));
    return topics;
  }

  Map<TopicPartition, Long> listOffsets(Collection<TopicPartition> partitions, OffsetSpec spec)
      throws ExecutionException, InterruptedException {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    admin().listOffsets(partitions.stream().collect(Collectors.toMap(each -> each, each -> spec))).all().get()
        .forEach((partition, found) -> offsets.put(partition, found.offset()));
    return offsets;
  }

  Map<String, Set<TopicPartition>> listCommitted(Collection<String> groups)
      throws ExecutionException, InterruptedException {
    Map<String, Set<TopicPartition>> committed = new TreeMap<>();
    if (groups.isEmpty()) return committed;
    var specs = groups.stream().collect(Collectors.toMap(each -> each, each -> new ListConsumerGroupOffsetsSpec()));
    admin().listConsumerGroupOffsets(specs).all().get().forEach((group, offsets) -> committed.put(group,
        offsets.keySet().stream().filter(each -> offsets.get(each) != null).collect(Collectors.toSet())));
    return committed;
  }
}
