import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.ExecutionException;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.mirror.*;

/**
 * Runs MirrorMaker with the properties file in its first argument, and compares its source with its target.
 * The second argument names the consumer group that keeps the last result in the target.
 *
 * The first comparison comes before MirrorMaker starts, and can prevent that. `kafka-mirror` reads the results.
 */
public class CheckedMirror {
  static final Path FOLDER = Path.of(System.getenv("OWN_FOLDER"));
  static final Path REQUEST = Path.of("/run/brokers/mirror-request");
  static final Duration INTERVAL = Duration.ofSeconds(20), TIMEOUT = Duration.ofSeconds(10);
  /** Allows for MirrorMaker to find a new topic, to rebalance its tasks, and to store its position. */
  static final Duration STALL = Duration.ofSeconds(120);
  /** Exceeds the default of transaction.max.timeout.ms. */
  static final Duration HANGING_TRANSACTION = Duration.ofMinutes(20);
  static final String COPY_AGAIN = "A mirror with another name copies all its topics again";
  static final List<String> LIMITS = List.of("retention.ms", "retention.bytes", "max.message.bytes");

  public static void main(String[] arguments) throws Exception {
    Properties properties = Utils.loadProps(arguments[0]);
    Comparison comparison = new Comparison(properties, arguments[1]);
    Result first = comparison.compare();
    // A mirror that has copied before goes on with what it can, e.g. while one partition has no leader.
    if (first.problem != null && (!first.hasListedTopics || comparison.positions.isEmpty()))
      first.obstacles.add(first.problem);
    for (String line : first.obstacles) System.out.println("the mirror cannot start: " + line);
    if (!first.obstacles.isEmpty()) {
      first.problem = first.obstacles.get(0);
      comparison.storeResult(first);
      System.exit(1);
    }
    comparison.createTopics(first.missingTopics);
    Thread thread = new Thread(() -> watch(comparison), "comparison");
    thread.setDaemon(true);
    thread.start();
    MirrorMaker.main(new String[] {arguments[0]});
  }

  /** Compares at intervals, and on request. The file `checked` has the time at which the last comparison began. */
  static void watch(Comparison comparison) {
    Path begun = FOLDER.resolve("begun"), checked = FOLDER.resolve("checked");
    try {
      for (;;) {
        Files.writeString(begun, "\n");
        Result result = comparison.compare();
        result.write();
        Files.move(begun, checked, StandardCopyOption.ATOMIC_MOVE);
        comparison.storeResult(result);
        Instant next = Instant.now().plus(INTERVAL);
        while (Instant.now().isBefore(next) && REQUEST.toFile().lastModified() < checked.toFile().lastModified())
          Thread.sleep(200);
      }
    } catch (IOException | InterruptedException error) {
      error.printStackTrace();
    }
  }

  static class Result {
    /** Why the mirror does not copy. */
    String problem;
    /** Is negative while it is unknown. */
    long remaining = -1;
    final List<String> warnings = new ArrayList<>();
    /** The differences by which the first copy of a topic would go wrong, and that the code has not chosen. */
    final List<String> obstacles = new ArrayList<>();
    /** The topics of the source that the target does not have. */
    final Map<String, Topic> missingTopics = new TreeMap<>();
    boolean hasListedTopics;

    String describeRemaining() {
      return remaining < 0 ? "an unknown number of records" : remaining + (remaining == 1 ? " record" : " records");
    }

    void write() throws IOException {
      write("summary", Stream.of(describeRemaining() + " to copy"));
      write("problem", Stream.ofNullable(problem));
      write("warnings", warnings.stream());
      write("metrics", Stream.concat(
          Stream.of("brokers_kafka_mirror_warnings " + warnings.size()),
          remaining < 0 ? Stream.empty() : Stream.of("brokers_kafka_mirror_remaining_records " + remaining)));
    }

    static void write(String name, Stream<String> lines) throws IOException {
      Path draft = Files.write(FOLDER.resolve("draft"), lines.map(line -> line.replaceAll("\\p{Cc}", "?")).toList());
      Files.move(draft, FOLDER.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }
  }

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

  /** One of the two clusters. */
  static class Side {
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

  /**
   * What is known of the records after MirrorMaker's position in a partition.
   *
   * @param next no committed record lies between the position and this offset
   * @param hasRecord whether a committed record was found at `next`
   * @param since when something was first found to wait at `next`, or null
   */
  record Backlog(long position, long next, boolean hasRecord, Instant since) {}

  static class Comparison {
    final String name, resultGroup;
    final short replicationFactor;
    final Side source, target;
    final List<String> topicPatterns, groupPatterns;
    final DefaultTopicFilter topicFilter = new DefaultTopicFilter();
    final DefaultGroupFilter groupFilter = new DefaultGroupFilter();
    /** Has the offset after the last copied record. */
    final Map<TopicPartition, Long> positions = new HashMap<>();
    final Map<TopicPartition, Backlog> backlogs = new HashMap<>();
    /** The topics of which the source has deleted records too early, since this process began. */
    final Set<String> overtaken = new TreeSet<>();
    /** Is blamed for an exception. */
    Side asked;
    /** Whether MirrorMaker has ever started. */
    boolean hasOwnTopics;
    Result lastCounted = new Result();

    Comparison(Properties properties, String resultGroup) {
      this.resultGroup = resultGroup;
      name = properties.getProperty("clusters").split(",")[0];
      replicationFactor = Short.parseShort(properties.getProperty("replication.factor"));
      source = new Side("source", name, properties);
      target = new Side("target", "target", properties);
      String topics = properties.getProperty(name + "->target.topics");
      String groups = properties.getProperty(name + "->target.groups");
      topicPatterns = List.of(topics.split(","));
      groupPatterns = List.of(groups.split(","));
      topicFilter.configure(Map.of("topics", topics));
      groupFilter.configure(Map.of("groups", groups));
    }

    Side ask(Side side) {
      return asked = side;
    }

    Result compare() {
      Result result = new Result();
      try {
        compareInto(result);
        lastCounted = result;
      } catch (Exception error) {
        Throwable cause = error;
        while (cause.getCause() != null) cause = cause.getCause();
        result.problem = asked.title + " cannot be read: " + Objects.toString(cause.getMessage(), cause.toString());
        if (lastCounted.remaining >= 0)
          result.problem += " (" + lastCounted.describeRemaining() + " to copy at the last count)";
      }
      return result;
    }

    void compareInto(Result result) throws Exception {
      Set<String> targetNames = ask(target).admin().listTopics().names().get();
      hasOwnTopics = targetNames.containsAll(List.of(nameOwnTopic("offsets"), nameOwnTopic("configs")));
      if (hasOwnTopics) readPositions();
      var policy = new IdentityReplicationPolicy();
      List<String> names = ask(source).admin().listTopics().names().get().stream()
          .filter(topic -> topicFilter.shouldReplicateTopic(topic) && !policy.isInternalTopic(topic)).toList();
      result.hasListedTopics = true;
      for (String pattern : topicPatterns)
        if (names.stream().noneMatch(topic -> topic.matches(pattern)))
          result.warnings.add("'" + pattern.replace(".*", "*").replace("[.]", ".")
              + "' matches no topic that the mirror may read in the source");
      Map<String, Topic> topics = source.describe(names);
      List<TopicPartition> partitions = names.stream().flatMap(topic ->
          IntStream.range(0, topics.get(topic).partitions).mapToObj(each -> new TopicPartition(topic, each))).toList();
      var firsts = source.listOffsets(partitions, OffsetSpec.earliest());
      var ends = source.listOffsets(partitions, OffsetSpec.latest());
      countRemaining(firsts, ends, result);
      var used = partitions.stream().filter(each -> ends.get(each) > firsts.get(each)).collect(Collectors.toSet());
      Set<String> uncopied = used.stream().map(TopicPartition::topic).collect(Collectors.toSet());
      positions.keySet().forEach(each -> uncopied.remove(each.topic()));
      List<String> sized = Files.readAllLines(Path.of("/etc/mirror/topics-with-partitions"));
      var copies = ask(target).describe(names.stream().filter(targetNames::contains).toList());
      topics.forEach((topic, original) -> {
        if (copies.containsKey(topic))
          compareTopic(topic, original, copies.get(topic), sized.contains(topic), uncopied.contains(topic), result);
        else result.missingTopics.put(topic, original);
      });
      findDeletedCopies(copies, result);
      try {
        compareGroups(used, result);
      } catch (ExecutionException error) {
        result.warnings.add("the consumer groups of " + asked.title + " cannot be read: " + error.getCause().getMessage());
      }
    }

    /** MirrorMaker would leave out the configs that a topic gets from its brokers. */
    void createTopics(Map<String, Topic> missing) throws InterruptedException {
      var filter = new DefaultConfigPropertyFilter();
      filter.configure(Map.of());
      List<NewTopic> topics = new ArrayList<>();
      missing.forEach((topic, original) -> {
        Map<String, String> configs = new HashMap<>();
        for (var entry : original.config.entries()) {
          boolean isCompared = LIMITS.contains(entry.name()) || entry.name().equals("cleanup.policy");
          if (isCompared || original.sets(entry.name()) && filter.shouldReplicateConfigProperty(entry.name()))
            configs.put(entry.name(), entry.value());
        }
        topics.add(new NewTopic(topic, original.partitions, replicationFactor).configs(configs));
      });
      try {
        target.admin().createTopics(topics).all().get();
      } catch (ExecutionException error) {
        System.out.println("a topic is left for MirrorMaker to create: " + error.getCause().getMessage());
      }
    }

    /** MirrorMaker keeps its position if a topic of the target is deleted. */
    void findDeletedCopies(Map<String, Topic> copies, Result result) throws ExecutionException, InterruptedException {
      var copied = positions.keySet().stream()
          .filter(each -> copies.containsKey(each.topic()) && each.partition() < copies.get(each.topic()).partitions).toList();
      var ends = target.listOffsets(copied, OffsetSpec.latest());
      copied.stream().filter(each -> ends.get(each) == 0).map(TopicPartition::topic).distinct().sorted().forEach(topic ->
          result.warnings.add("topic " + topic + " has lost its copied records in the target. " + COPY_AGAIN));
    }

    String nameOwnTopic(String kind) {
      return "mm2-" + kind + "." + name + ".internal";
    }

    void readPositions() throws IOException {
      var consumer = target.consumer();
      var log = new TopicPartition(nameOwnTopic("offsets"), 0);
      if (consumer.assignment().isEmpty()) consumer.assign(List.of(log));
      long end = consumer.endOffsets(List.of(log)).get(log);
      ObjectMapper json = new ObjectMapper();
      // Older positions only make the count too high, and the next comparison goes on reading.
      for (Instant limit = Instant.now().plus(TIMEOUT); consumer.position(log) < end && Instant.now().isBefore(limit);)
        for (var record : consumer.poll(Duration.ofMillis(200))) {
          JsonNode key = json.readTree(record.key());
          if (!key.path(0).asText().equals("MirrorSourceConnector")) continue;
          var partition = new TopicPartition(key.path(1).path("topic").asText(), key.path(1).path("partition").asInt());
          if (record.value() == null) positions.remove(partition);
          else positions.put(partition, json.readTree(record.value()).path("offset").asLong() + 1);
        }
    }

    /** Transaction markers and aborted records take offsets too, so it reads where a position stands still. */
    void countRemaining(Map<TopicPartition, Long> firsts, Map<TopicPartition, Long> ends, Result result) {
      backlogs.keySet().retainAll(ends.keySet());
      List<TopicPartition> still = new ArrayList<>();
      Set<String> shortened = new TreeSet<>();
      ends.forEach((partition, end) -> {
        long position = Math.max(firsts.get(partition), positions.getOrDefault(partition, 0L));
        Backlog known = backlogs.get(partition);
        if (known != null && firsts.get(partition) > Math.max(known.next, positions.getOrDefault(partition, Long.MAX_VALUE)))
          overtaken.add(partition.topic());
        if (known == null || known.position != position) backlogs.put(partition, new Backlog(position, position, false, null));
        else if (!known.hasRecord && known.next < end) still.add(partition);
        if (position > end) shortened.add(partition.topic());
      });
      for (String topic : shortened)
        result.warnings.add("topic " + topic + " of the source ends before the records that were copied. " + COPY_AGAIN);
      for (String topic : overtaken)
        result.warnings.add("the source may have deleted records of topic " + topic + " before they were copied");
      findNextRecords(still, ends);
      result.remaining = ends.keySet().stream().mapToLong(each -> Math.max(0, ends.get(each) - backlogs.get(each).next)).sum();
      if (!Files.exists(FOLDER.resolve("copying"))) backlogs.clear();
      backlogs.forEach((partition, known) -> {
        Duration limit = known.hasRecord ? STALL : HANGING_TRANSACTION;
        if (known.since != null && known.since.plus(limit).isBefore(Instant.now()))
          result.problem = "has copied nothing of partition " + partition + " for over " + limit.toMinutes() + " minutes"
              + (known.hasRecord ? "" : ", because a transaction is open") + ", with " + result.describeRemaining() + " to copy";
      });
    }

    void findNextRecords(List<TopicPartition> partitions, Map<TopicPartition, Long> ends) {
      if (partitions.isEmpty()) return;
      var consumer = source.consumer();
      try {
        consumer.assign(partitions);
        for (var each : partitions) consumer.seek(each, backlogs.get(each).next);
        // An open transaction keeps a consumer from reaching the end.
        for (Instant limit = Instant.now().plusSeconds(3); !partitions.isEmpty() && Instant.now().isBefore(limit);) {
          var records = consumer.poll(Duration.ofMillis(200));
          for (var each : List.copyOf(partitions)) {
            var found = records.records(each);
            long next = found.isEmpty() ? consumer.position(each) : found.get(0).offset();
            Backlog known = backlogs.get(each);
            boolean isBlocked = found.isEmpty() && next < ends.get(each);
            Instant since = isBlocked && next == known.next && known.since != null ? known.since : Instant.now();
            backlogs.put(each, new Backlog(known.position, next, !found.isEmpty(), next < ends.get(each) ? since : null));
            if (isBlocked) continue;
            partitions.remove(each);
            consumer.pause(List.of(each));
          }
        }
      } finally {
        consumer.unsubscribe();
      }
    }

    /** Accepts a target that keeps records for longer, or takes larger ones. */
    static void compareTopic(String topic, Topic original, Topic copy, boolean isSized, boolean isUncopied, Result result) {
      List<String> configs = new ArrayList<>();
      if (!original.listPolicies().equals(copy.listPolicies())) configs.add("cleanup.policy");
      boolean deletes = original.listPolicies().contains("delete");
      for (String limit : LIMITS)
        if (copy.getLimit(limit) < original.getLimit(limit) && (deletes || !limit.startsWith("retention")))
          configs.add(limit);
      List<String> differences = new ArrayList<>();
      if (copy.partitions != original.partitions)
        differences.add(copy.partitions + " partitions instead of " + original.partitions);
      Map<String, String> wanted = new TreeMap<>();
      for (var entry : copy.config.entries())
        if (copy.sets(entry.name()) && !entry.name().endsWith(".throttled.replicas")) wanted.put(entry.name(), entry.value());
      for (String config : configs) {
        differences.add(config + " " + copy.get(config) + " instead of " + original.get(config));
        wanted.put(config, original.get(config));
      }
      if (differences.isEmpty()) return;
      String config = wanted.entrySet().stream().map(each -> "'" + each.getKey() + "': '" + each.getValue() + "'")
          .collect(Collectors.joining(", ", ", config: { ", " }"));
      boolean hasMore = copy.partitions > original.partitions;
      String line = "topic " + topic + " has " + String.join(" and ", differences) + ". To match the source, "
          + (hasMore && isUncopied ? "delete it in the target and declare: " : hasMore ? "it needs: " : "declare: ")
          + "addTopic('" + topic + "', { partitions: " + original.partitions + (wanted.isEmpty() ? "" : config) + " })";
      result.warnings.add(line);
      // MirrorMaker adds missing partitions, after which a deploy would reject a lower number in the code.
      boolean hasWrongSize = isSized ? copy.partitions < original.partitions : hasMore;
      if (isUncopied && (hasWrongSize || !configs.stream().allMatch(copy::sets))) result.obstacles.add(line);
    }

    void compareGroups(Set<TopicPartition> used, Result result) throws ExecutionException, InterruptedException {
      List<String> groups = ask(source).admin().listGroups().all().get().stream()
          .filter(group -> List.of("", "consumer").contains(group.protocol())).map(GroupListing::groupId)
          .filter(group -> groupPatterns.stream().anyMatch(group::matches) && !group.startsWith("console-consumer-"))
          .toList();
      var originals = source.listCommitted(groups);
      var copies = ask(target).listCommitted(groups);
      originals.forEach((group, partitions) -> {
        List<String> missing = partitions.stream().filter(each -> used.contains(each) && !copies.get(group).contains(each))
            .map(TopicPartition::toString).sorted().toList();
        if (missing.isEmpty()) return;
        result.warnings.add("group " + group + " has no offset in the target for "
            + String.join(", ", missing.subList(0, Math.min(3, missing.size())))
            + (missing.size() > 3 ? " and " + (missing.size() - 3) + " more partitions" : "")
            + (groupFilter.shouldReplicateGroup(group) ? "" : ", since MirrorMaker copies no group of that name")
            + ". Its consumers would start there at their auto.offset.reset");
      });
    }

    /** The deploy that removes the mirror reads this; see `kafka_mirrors.py`. A failure leaves an older result. */
    void storeResult(Result result) {
      if (!hasOwnTopics) return;
      String text = result.problem != null ? "was failing: " + result.problem
          : result.remaining == 0 ? "" : "had " + result.describeRemaining() + " to copy";
      String metadata = Instant.now().getEpochSecond() + " " + text.substring(0, Math.min(text.length(), 500));
      var log = new TopicPartition(nameOwnTopic("configs"), 0);
      try {
        // At the end of a topic, the group has no lag to alert on.
        long end = target.listOffsets(List.of(log), OffsetSpec.latest()).get(log);
        target.admin().alterConsumerGroupOffsets(resultGroup, Map.of(log, new OffsetAndMetadata(end, metadata))).all().get();
      } catch (Exception error) {
        System.out.println("the result of the comparison cannot be stored: " + error);
      }
    }
  }
}
