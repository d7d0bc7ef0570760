import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/** Sends numbered messages, one at a time. A message that fails is sent again by a new producer. */
final class Publisher {
    private static final int PAUSE_MILLISECONDS = 200;
    /** One transaction in so many follows another that is aborted on purpose. */
    private static final int ABORT_EVERY = 4;

    static volatile boolean finishing;

    private final Properties settings;
    private final int number;
    private final String run;
    private final String topic;
    private final int perSecond;
    private KafkaProducer<String, String> producer;
    private int attempts;

    private interface Delivery {
        void deliver(long sequence) throws InterruptedException, ExecutionException;
    }

    Publisher(Properties settings, int number, String run, String topic, int perSecond) {
        this.settings = settings;
        this.number = number;
        this.run = run;
        this.topic = topic;
        this.perSecond = perSecond;
    }

    /** Sends `count` messages to all partitions in turn. Returns the first offset in each partition. */
    static Map<TopicPartition, Long> sendAll(Properties settings, String run, String topic, int count) throws Exception {
        try (KafkaProducer<String, String> producer = producerOf(settings)) {
            int partitions = producer.partitionsFor(topic).size();
            List<Future<RecordMetadata>> answers = new ArrayList<>();
            for (int sequence = 0; sequence < count; sequence += 1)
                answers.add(producer.send(new ProducerRecord<>(topic, sequence % partitions, null, run + ".0." + sequence)));
            Map<TopicPartition, Long> first = new HashMap<>();
            for (Future<RecordMetadata> answer : answers)
                first.putIfAbsent(new TopicPartition(topic, answer.get().partition()), answer.get().offset());
            return first;
        }
    }

    /** Keeps to one partition, so that the loss of its leader shows as a wait. The body is RUN.PUBLISHER.SEQUENCE. */
    void publish() throws InterruptedException {
        repeat(sequence -> {
            int partition = number % producer.partitionsFor(topic).size();
            producer.send(new ProducerRecord<>(topic, partition, null, run + "." + number + "." + sequence)).get();
        });
    }

    /** Sends transactions. The body of a part is RUN.PUBLISHER.SEQUENCE.ATTEMPT.PARTS; the attempt of an aborted one is "aborted". */
    void transact(String id) throws InterruptedException {
        settings.put("transactional.id", id);
        repeat(sequence -> {
            if (sequence % ABORT_EVERY == 0) {
                sendParts(sequence, "aborted");
                producer.abortTransaction();
            }
            sendParts(sequence, String.valueOf(attempts));
            producer.commitTransaction();
        });
    }

    private void sendParts(long sequence, String attempt) {
        int parts = producer.partitionsFor(topic).size();
        String body = run + "." + number + "." + sequence + "." + attempt + "." + parts;
        producer.beginTransaction();
        for (int partition = 0; partition < parts; partition += 1) producer.send(new ProducerRecord<>(topic, partition, null, body));
        // An abort would drop the parts that no broker has yet.
        producer.flush();
    }

    private void repeat(Delivery delivery) throws InterruptedException {
        for (long sequence = 0; !finishing; sequence += 1) {
            while (!isStored(delivery, sequence)) Thread.sleep(PAUSE_MILLISECONDS);
            Clients.tell("confirmed " + number + " " + sequence);
            Thread.sleep(1000 / perSecond);
        }
    }

    private boolean isStored(Delivery delivery, long sequence) throws InterruptedException {
        try {
            if (producer == null) connect();
            Clients.tell("sent " + number + " " + sequence);
            delivery.deliver(sequence);
            return true;
        } catch (KafkaException | ExecutionException | IllegalStateException problem) {
            System.err.println("publisher " + number + " starts again: " + Clients.reasonOf(problem));
            if (producer != null) producer.close(Duration.ZERO);
            producer = null;
            return false;
        }
    }

    private void connect() {
        attempts += 1;
        producer = producerOf(settings);
        if (settings.containsKey("transactional.id")) producer.initTransactions();
        // The start of a client is no wait for a broker.
        producer.partitionsFor(topic);
    }

    private static KafkaProducer<String, String> producerOf(Properties settings) {
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }
}
