import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Fills a topic with records that cannot be compressed, and lists what it has. */
record Records(Properties settings, String topic) {
    private static final int MAX_BYTES = 16 << 20;
    private static final String PATIENT_MILLISECONDS = "30000";

    /** Each record has a key of its own. The ending is "plain", or that of a transaction: "commit" or "abort". */
    void fill(int count, int bytes, int ageDays, String ending) throws Exception {
        settings.put("max.request.size", MAX_BYTES);
        settings.put("request.timeout.ms", PATIENT_MILLISECONDS);
        boolean isPlain = ending.equals("plain");
        if (!isPlain) settings.put("transactional.id", "fill-" + topic);
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            if (!isPlain) producer.initTransactions();
            if (!isPlain) producer.beginTransaction();
            long time = System.currentTimeMillis() - Duration.ofDays(ageDays).toMillis();
            var sent = IntStream.range(0, count).mapToObj(number -> {
                byte[] key = (ending + "-" + System.nanoTime()).getBytes(StandardCharsets.UTF_8), value = new byte[bytes];
                new Random().nextBytes(value);
                return producer.send(new ProducerRecord<>(topic, null, time, key, value));
            }).toList();
            for (var each : sent) each.get();
            if (ending.equals("commit")) producer.commitTransaction();
            if (ending.equals("abort")) producer.abortTransaction();
        }
    }

    /** Joins `group`, tells the key of each record up to the end, commits, and leaves. */
    void drain(String group) {
        settings.put("group.id", group);
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (consumer.assignment().isEmpty() || consumer.endOffsets(consumer.assignment()).entrySet().stream()
                .anyMatch(end -> consumer.position(end.getKey()) < end.getValue()))
                for (var record : consumer.poll(Duration.ofMillis(200)))
                    Clients.tell(new String(record.key(), StandardCharsets.UTF_8));
            consumer.commitSync();
        }
    }

    /** Tells the partition, the key, the timestamp and a checksum of each committed record. */
    void list() {
        settings.put("request.timeout.ms", PATIENT_MILLISECONDS);
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            List<TopicPartition> all =
                consumer.partitionsFor(topic).stream().map(each -> new TopicPartition(topic, each.partition())).toList();
            consumer.assign(all);
            consumer.seekToBeginning(all);
            var ends = consumer.endOffsets(all);
            while (all.stream().anyMatch(each -> consumer.position(each) < ends.get(each)))
                for (var record : consumer.poll(Duration.ofMillis(200)))
                    Clients.tell(record.partition() + " " + new String(record.key(), StandardCharsets.UTF_8) + " "
                        + record.timestamp() + " " + Arrays.hashCode(record.value()));
        }
    }
}
