import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.TopicPartition;

/**
 * What is known of the records after MirrorMaker's position in a partition.
 *
 * @param next no committed record lies between the position and this offset
 * @param hasRecord whether a committed record was found at `next`
 * @param since when something was first found to wait at `next`, or null
 */
record Backlog(long position, long next, boolean hasRecord, Instant since) {}

/** Follows how far MirrorMaker has copied each partition. */
class Progress {
  /** Allows for MirrorMaker to find a new topic, to rebalance its tasks, and to store its position. */
  static final Duration STALL = Duration.ofSeconds(120);
  /** Exceeds the default of transaction.max.timeout.ms. */
  static final Duration HANGING_TRANSACTION = Duration.ofMinutes(20);
  static final String COPY_AGAIN = "A mirror with another name copies all its topics again";
  final Side source, target;
  /** Has the offset after the last copied record. */
  final Map<TopicPartition, Long> positions = new HashMap<>();
  final Map<TopicPartition, Backlog> backlogs = new HashMap<>();
  /** The topics of which the source has deleted records too early, since this process began. */
  final Set<String> overtaken = new TreeSet<>();

  Progress(Side source, Side target) {
    this.source = source;
    this.target = target;
  }

  void readPositions(String offsetsTopic) throws IOException {
    var consumer = target.consumer();
    var log = new TopicPartition(offsetsTopic, 0);
    if (consumer.assignment().isEmpty()) consumer.assign(List.of(log));
    long end = consumer.endOffsets(List.of(log)).get(log);
    ObjectMapper json = new ObjectMapper();
    // Older positions only make the count too high, and the next comparison goes on reading.
    for (Instant limit = Instant.now().plus(Side.TIMEOUT); consumer.position(log) < end && Instant.now().isBefore(limit);)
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
      if (known != null && firsts.get(partition) > Math.max(known.next(), positions.getOrDefault(partition, Long.MAX_VALUE)))
        overtaken.add(partition.topic());
      if (known == null || known.position() != position) backlogs.put(partition, new Backlog(position, position, false, null));
      else if (!known.hasRecord() && known.next() < end) still.add(partition);
      if (position > end) shortened.add(partition.topic());
    });
    for (String topic : shortened)
      result.warnings.add("topic " + topic + " of the source ends before the records that were copied. " + COPY_AGAIN);
    for (String topic : overtaken)
      result.warnings.add("the source may have deleted records of topic " + topic + " before they were copied");
    findNextRecords(still, ends);
    result.remaining = ends.keySet().stream().mapToLong(each -> Math.max(0, ends.get(each) - backlogs.get(each).next())).sum();
    if (!Files.exists(CheckedMirror.FOLDER.resolve("copying"))) backlogs.clear();
    backlogs.forEach((partition, known) -> {
      Duration limit = known.hasRecord() ? STALL : HANGING_TRANSACTION;
      if (known.since() != null && known.since().plus(limit).isBefore(Instant.now()))
        result.problem = "has copied nothing of partition " + partition + " for over " + limit.toMinutes() + " minutes"
            + (known.hasRecord() ? "" : ", because a transaction is open") + ", with " + result.describeRemaining() + " to copy";
    });
  }

  void findNextRecords(List<TopicPartition> partitions, Map<TopicPartition, Long> ends) {
    if (partitions.isEmpty()) return;
    var consumer = source.consumer();
    try {
      consumer.assign(partitions);
      for (var each : partitions) consumer.seek(each, backlogs.get(each).next());
      // An open transaction keeps a consumer from reaching the end.
      for (Instant limit = Instant.now().plusSeconds(3); !partitions.isEmpty() && Instant.now().isBefore(limit);) {
        var records = consumer.poll(Duration.ofMillis(200));
        for (var each : List.copyOf(partitions)) {
          var found = records.records(each);
          long next = found.isEmpty() ? consumer.position(each) : found.get(0).offset();
          Backlog known = backlogs.get(each);
          boolean isBlocked = found.isEmpty() && next < ends.get(each);
          Instant since = isBlocked && next == known.next() && known.since() != null ? known.since() : Instant.now();
          backlogs.put(each, new Backlog(known.position(), next, !found.isEmpty(), next < ends.get(each) ? since : null));
          if (isBlocked) continue;
          partitions.remove(each);
          consumer.pause(List.of(each));
        }
      }
    } finally {
      consumer.unsubscribe();
    }
  }

  /** MirrorMaker keeps its position if a topic of the target is deleted. */
  void findDeletedCopies(Map<String, Topic> copies, Result result) throws ExecutionException, InterruptedException {
    var copied = positions.keySet().stream()
        .filter(each -> copies.containsKey(each.topic()) && each.partition() < copies.get(each.topic()).partitions()).toList();
    var ends = target.listOffsets(copied, OffsetSpec.latest());
    copied.stream().filter(each -> ends.get(each) == 0).map(TopicPartition::topic).distinct().sorted().forEach(topic ->
        result.warnings.add("topic " + topic + " has lost its copied records in the target. " + COPY_AGAIN));
  }
}
