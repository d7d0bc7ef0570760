import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.ExecutionException;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.mirror.*;

/** Asks both clusters, and keeps what the next comparison needs. */
class Comparison {
  final String name, resultGroup;
  final short replicationFactor;
  final Side source, target;
  final Progress progress;
  final List<String> topicPatterns, groupPatterns;
  final DefaultTopicFilter topicFilter = new DefaultTopicFilter();
  final DefaultGroupFilter groupFilter = new DefaultGroupFilter();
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
    progress = new Progress(source, target);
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
    if (hasOwnTopics) progress.readPositions(nameOwnTopic("offsets"));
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
        IntStream.range(0, topics.get(topic).partitions()).mapToObj(each -> new TopicPartition(topic, each))).toList();
    var firsts = source.listOffsets(partitions, OffsetSpec.earliest());
    var ends = source.listOffsets(partitions, OffsetSpec.latest());
    progress.countRemaining(firsts, ends, result);
    var used = partitions.stream().filter(each -> ends.get(each) > firsts.get(each)).collect(Collectors.toSet());
    Set<String> uncopied = used.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    progress.positions.keySet().forEach(each -> uncopied.remove(each.topic()));
    List<String> sized = Files.readAllLines(Path.of("/etc/mirror/topics-with-partitions"));
    var copies = ask(target).describe(names.stream().filter(targetNames::contains).toList());
    topics.forEach((topic, original) -> {
      if (copies.containsKey(topic))
        Topics.compare(topic, original, copies.get(topic), sized.contains(topic), uncopied.contains(topic), result);
      else result.missingTopics.put(topic, original);
    });
    progress.findDeletedCopies(copies, result);
    try {
      compareGroups(used, result);
    } catch (ExecutionException error) {
      result.warnings.add("the consumer groups of " + asked.title + " cannot be read: " + error.getCause().getMessage());
    }
  }

  String nameOwnTopic(String kind) {
    return "mm2-" + kind + "." + name + ".internal";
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
