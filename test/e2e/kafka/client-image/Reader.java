import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Reads the committed messages of one run. */
final class Reader {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    /** Highest offset that was read, by group and partition. A group reads again from its last commit after a rebalance. */
    private static final Map<String, Long> HIGHEST = new ConcurrentHashMap<>();

    private final Properties settings;
    private final String number;
    private final String prefix;
    private final String topic;

    Reader(Properties settings, String number, String run, String topic) {
        this.settings = settings;
        this.number = number;
        this.prefix = run + ".";
        this.topic = topic;
        settings.put("allow.auto.create.topics", "false");
    }

    /** Consumes as a member of `group`, until the process ends. */
    void consume(String group) {
        settings.put("group.id", group);
        try (KafkaConsumer<String, String> consumer = consumer()) {
            consumer.subscribe(List.of(topic));
            for (;;) poll(consumer, this::tell);
        }
    }

    /** Tells all that the topic has now. */
    void readAll() {
        try (KafkaConsumer<String, String> consumer = consumer()) {
            consumer.assign(consumer.partitionsFor(topic).stream().map(each -> new TopicPartition(topic, each.partition())).toList());
            readToEnd(consumer, this::tell);
        }
    }

    /** Counts the messages from these offsets on. Commits the last offsets when the settings name a group. */
    int countFrom(Map<TopicPartition, Long> offsets) {
        try (KafkaConsumer<String, String> consumer = consumer()) {
            consumer.assign(offsets.keySet());
            offsets.forEach(consumer::seek);
            AtomicInteger count = new AtomicInteger();
            readToEnd(consumer, record -> count.incrementAndGet());
            if (settings.containsKey("group.id")) consumer.commitSync();
            return count.get();
        }
    }

    private void readToEnd(KafkaConsumer<String, String> consumer, Consumer<ConsumerRecord<String, String>> take) {
        Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
            if (System.nanoTime() > deadline) throw new TimeoutException("could not read up to " + ends);
            poll(consumer, take);
        }
    }

    private void poll(KafkaConsumer<String, String> consumer, Consumer<ConsumerRecord<String, String>> take) {
        for (ConsumerRecord<String, String> record : consumer.poll(POLL))
            if (record.value() != null && record.value().startsWith(prefix)) take.accept(record);
    }

    private void tell(ConsumerRecord<String, String> record) {
        String key = settings.get("group.id") + " " + record.partition();
        boolean again = record.offset() <= HIGHEST.getOrDefault(key, -1L);
        HIGHEST.merge(key, record.offset(), Math::max);
        Clients.tell("delivered " + number + " " + again + " " + record.partition() + " " + record.value().substring(prefix.length()));
    }

    private KafkaConsumer<String, String> consumer() {
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }
}
