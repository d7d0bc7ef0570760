import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.exception.RemotingException;

/** Fills a topic with numbered messages, and reads them in the consumer group of the same name. */
record Backlog(String endpoints, RPCHook credentials, String topic, int count) {
    private static final int BATCH = 500;
    private static final int MAX_ATTEMPTS = 30;
    private static final int TIMEOUT_MILLISECONDS = 60_000;
    private static final int COMMIT_MILLISECONDS = 1000;

    void fill(int bytes) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer("backlog", credentials);
        producer.setNamesrvAddr(endpoints);
        producer.setMqClientApiTimeout(TIMEOUT_MILLISECONDS);
        producer.setSendMsgTimeout(TIMEOUT_MILLISECONDS);
        producer.start();
        for (int first = 0; first < count; first += BATCH)
            store(producer, IntStream.range(first, Math.min(first + BATCH, count))
                .mapToObj(number -> new Message(topic, ByteBuffer.allocate(bytes).putInt(number).array())).toList());
        producer.shutdown();
    }

    /** Returns how many distinct messages it has read. */
    int drain() throws Exception {
        DefaultLitePullConsumer consumer = new DefaultLitePullConsumer(topic, credentials);
        consumer.setNamesrvAddr(endpoints);
        consumer.setMqClientApiTimeout(TIMEOUT_MILLISECONDS);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setPullBatchSize(BATCH);
        consumer.setAutoCommitIntervalMillis(COMMIT_MILLISECONDS);
        consumer.setPersistConsumerOffsetInterval(COMMIT_MILLISECONDS);
        consumer.subscribe(topic, "*");
        consumer.start();
        BitSet read = new BitSet(count);
        List<MessageExt> messages;
        do {
            // Duplicates may follow the last new message.
            messages = consumer.poll(read.nextClearBit(0) < count ? TIMEOUT_MILLISECONDS : COMMIT_MILLISECONDS);
            for (MessageExt message : messages) read.set(ByteBuffer.wrap(message.getBody()).getInt());
        } while (!messages.isEmpty());
        consumer.commit();
        // Offsets are sent in the background, and nothing acknowledges them.
        Thread.sleep(3 * COMMIT_MILLISECONDS);
        consumer.shutdown();
        return read.cardinality();
    }

    private static void store(DefaultMQProducer producer, List<Message> batch) throws InterruptedException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
            try {
                if (producer.send(batch).getSendStatus() == SendStatus.SEND_OK) return;
            } catch (MQClientException | RemotingException | MQBrokerException problem) {
                System.err.println(problem);
            }
            Thread.sleep(1000);
        }
        throw new IllegalStateException("a batch was not stored in " + MAX_ATTEMPTS + " attempts");
    }
}
