import java.util.*;
import java.util.concurrent.ExecutionException;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.connect.mirror.*;

/** A topic on one side. */
record Topic(int partitions, Config config) {
  String get(String name) {
    return config.get(name).value();
  }

  /** A negative limit means none. */
  long getLimit(String name) {
    long value = Long.parseLong(get(name));
    return value < 0 ? Long.MAX_VALUE : value;
  }

  Set<String> listPolicies() {
    return new HashSet<>(List.of(get("cleanup.policy").split("\\s*,\\s*")));
  }

  boolean sets(String name) {
    return config.get(name).source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
  }
}

/** Makes the topics of the target match those of the source. */
class Topics {
  static final List<String> LIMITS = List.of("retention.ms", "retention.bytes", "max.message.bytes");

  /** MirrorMaker would leave out the configs that a topic gets from its brokers. */
  static void createMissing(Map<String, Topic> missing, Side target, short replicationFactor) throws InterruptedException {
    var filter = new DefaultConfigPropertyFilter();
    filter.configure(Map.of());
    List<NewTopic> topics = new ArrayList<>();
    missing.forEach((topic, original) -> {
      Map<String, String> configs = new HashMap<>();
      for (var entry : original.config().entries()) {
        boolean isCompared = LIMITS.contains(entry.name()) || entry.name().equals("cleanup.policy");
        if (isCompared || original.sets(entry.name()) && filter.shouldReplicateConfigProperty(entry.name()))
          configs.put(entry.name(), entry.value());
      }
      topics.add(new NewTopic(topic, original.partitions(), replicationFactor).configs(configs));
    });
    try {
      target.admin().createTopics(topics).all().get();
    } catch (ExecutionException error) {
      System.out.println("a topic is left for MirrorMaker to create: " + error.getCause().getMessage());
    }
  }

  /** Accepts a target that keeps records for longer, or takes larger ones. */
  static void compare(String topic, Topic original, Topic copy, boolean isSized, boolean isUncopied, Result result) {
    List<String> configs = new ArrayList<>();
    if (!original.listPolicies().equals(copy.listPolicies())) configs.add("cleanup.policy");
    boolean deletes = original.listPolicies().contains("delete");
    for (String limit : LIMITS)
      if (copy.getLimit(limit) < original.getLimit(limit) && (deletes || !limit.startsWith("retention")))
        configs.add(limit);
    List<String> differences = new ArrayList<>();
    if (copy.partitions() != original.partitions())
      differences.add(copy.partitions() + " partitions instead of " + original.partitions());
    Map<String, String> wanted = new TreeMap<>();
    for (var entry : copy.config().entries())
      if (copy.sets(entry.name()) && !entry.name().endsWith(".throttled.replicas")) wanted.put(entry.name(), entry.value());
    for (String config : configs) {
      differences.add(config + " " + copy.get(config) + " instead of " + original.get(config));
      wanted.put(config, original.get(config));
    }
    if (differences.isEmpty()) return;
    String config = wanted.entrySet().stream().map(each -> "'" + each.getKey() + "': '" + each.getValue() + "'")
        .collect(Collectors.joining(", ", ", config: { ", " }"));
    boolean hasMore = copy.partitions() > original.partitions();
    String line = "topic " + topic + " has " + String.join(" and ", differences) + ". To match the source, "
        + (hasMore && isUncopied ? "delete it in the target and declare: " : hasMore ? "it needs: " : "declare: ")
        + "addTopic('" + topic + "', { partitions: " + original.partitions() + (wanted.isEmpty() ? "" : config) + " })";
    result.warnings.add(line);
    // MirrorMaker adds missing partitions, after which a deploy would reject a lower number in the code.
    boolean hasWrongSize = isSized ? copy.partitions() < original.partitions() : hasMore;
    if (isUncopied && (hasWrongSize || !configs.stream().allMatch(copy::sets))) result.obstacles.add(line);
  }
}
