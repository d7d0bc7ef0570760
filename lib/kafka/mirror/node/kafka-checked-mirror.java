import java.io.IOException;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.stream.*;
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
  static final Duration INTERVAL = Duration.ofSeconds(20);

  public static void main(String[] arguments) throws Exception {
    Properties properties = Utils.loadProps(arguments[0]);
    Comparison comparison = new Comparison(properties, arguments[1]);
    Result first = comparison.compare();
    // A mirror that has copied before goes on with what it can, e.g. while one partition has no leader.
    if (first.problem != null && (!first.hasListedTopics || comparison.progress.positions.isEmpty()))
      first.obstacles.add(first.problem);
    for (String line : first.obstacles) System.out.println("the mirror cannot start: " + line);
    if (!first.obstacles.isEmpty()) {
      first.problem = first.obstacles.get(0);
      comparison.storeResult(first);
      System.exit(1);
    }
    Topics.createMissing(first.missingTopics, comparison.target, comparison.replicationFactor);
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
}

/** What one comparison has found. */
class Result {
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
    Path draft = Files.write(CheckedMirror.FOLDER.resolve("draft"), lines.map(line -> line.replaceAll("\\p{Cc}", "?")).toList());
    Files.move(draft, CheckedMirror.FOLDER.resolve(name), StandardCopyOption.ATOMIC_MOVE);
  }
}
