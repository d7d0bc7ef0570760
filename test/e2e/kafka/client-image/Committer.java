import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Commits rising offsets for a group. Fetches its offset before each commit, which would hide the loss of the last one. */
final class Committer {
    private static final int PAUSE_MILLISECONDS = 1000;
    /** Fetches as a consumer does. Otherwise a new coordinator reads only up to its high watermark, which can lag behind. */
    private static final ListConsumerGroupOffsetsOptions STABLE = new ListConsumerGroupOffsetsOptions().requireStable(true);

    private final Admin admin;
    private final String group;
    private final TopicPartition partition;

    Committer(Admin admin, String group, String topic) {
        this.admin = admin;
        this.group = group;
        this.partition = new TopicPartition(topic, 0);
    }

    /** Goes on until the process ends. */
    void commit() throws InterruptedException {
        for (long offset = 1; ; Thread.sleep(PAUSE_MILLISECONDS)) {
            try {
                OffsetAndMetadata stored = admin.listConsumerGroupOffsets(group, STABLE).partitionsToOffsetAndMetadata().get().get(partition);
                Clients.tell("fetched " + group + " " + (stored == null ? 0 : stored.offset()));
                admin.alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(offset))).all().get();
                Clients.tell("committed " + group + " " + offset);
                offset += 1;
            } catch (ExecutionException problem) {
                System.err.println(group + " tries again: " + Clients.reasonOf(problem));
            }
        }
    }
}
