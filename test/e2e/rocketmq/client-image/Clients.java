import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragelyByCircle;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.exception.RemotingException;

/**
 * Clients of the remoting protocol. Standard input tells them what to do, a line each, and standard output what happens:
 *
 * <pre>
 * as ENDPOINTS [USER PASSWORD]               first
 * publish NUMBER RUN TOPIC PER_SECOND        tells "sent NUMBER SEQUENCE" and "confirmed NUMBER SEQUENCE"
 * consume NUMBER RUN TOPIC GROUP             tells "delivered NUMBER PUBLISHER SEQUENCE TIMES"
 * finish                                     nothing new is sent
 * load ENDPOINTS TOPIC THREADS SECONDS       tells "stored N", what was confirmed in those seconds, and "done"
 * fill TOPIC COUNT BYTES                     stores so many numbered messages
 * drain TOPIC COUNT                          consumes them, and tells "read N" without duplicates
 * send TOPIC                                 tells the status of one message, or "refused: REASON"
 * commit TOPIC COUNT                         tells "committed N" for each of so many transactions
 * order TOPIC GROUP                          sends "bad" and "good" to one queue; tells "took BODY" for each try of an ordered consumer
 * </pre>
 *
 * They end with standard input.
 */
public final class Clients {
    /** A vanished broker costs a direct client as long as its route lasts. */
    private static final int POLL_MILLISECONDS = 2000;
    private static final int SEND_MILLISECONDS = 4000;
    private static final int PATIENT_MILLISECONDS = 90_000;
    private static final int PAUSE_MILLISECONDS = 50;
    private static final int LOAD_BYTES = 1000;

    private final String endpoints;
    private final AclClientRPCHook credentials;
    private final AtomicBoolean finishing = new AtomicBoolean();
    private final Queue<DefaultMQPushConsumer> consumers = new ConcurrentLinkedQueue<>();
    private final Map<String, DefaultMQProducer> loaders = new HashMap<>();

    private Clients(String[] login) {
        this.endpoints = login[1];
        this.credentials = login.length > 2 ? new AclClientRPCHook(new SessionCredentials(login[2], login[3])) : null;
    }

    public static void main(String[] arguments) throws Exception {
        // Threads of the clients would keep the process alive.
        Thread.currentThread().setUncaughtExceptionHandler((thread, problem) -> fail(problem));
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        Clients clients = new Clients(input.readLine().split(" "));
        for (String line = input.readLine(); line != null; line = input.readLine()) clients.obey(line.split(" "));
        // Proxies give the queues of a consumer that says nothing to others minutes later.
        for (DefaultMQPushConsumer consumer : clients.consumers) consumer.shutdown();
        // Publishers may still wait for an answer, and nobody for them.
        Runtime.getRuntime().halt(0);
    }

    private void obey(String[] words) throws Exception {
        switch (words[0]) {
            case "publish" -> start(() -> publish(words[1], words[2], words[3], Integer.parseInt(words[4])));
            case "consume" -> start(() -> consume(words[1], words[2], words[3], words[4]));
            case "finish" -> finishing.set(true);
            case "load" -> load(words[1], words[2], Integer.parseInt(words[3]), Integer.parseInt(words[4]));
            case "fill" -> new Backlog(endpoints, credentials, words[1], Integer.parseInt(words[2])).fill(Integer.parseInt(words[3]));
            case "drain" -> tell("read " + new Backlog(endpoints, credentials, words[1], Integer.parseInt(words[2])).drain());
            case "send" -> send(words[1]);
            case "commit" -> commit(words[1], Integer.parseInt(words[2]));
            case "order" -> order(words[1], words[2]);
            default -> throw new IllegalArgumentException(words[0]);
        }
    }

    private interface Work {
        void run() throws Exception;
    }

    private static void fail(Throwable problem) {
        problem.printStackTrace();
        Runtime.getRuntime().halt(1);
    }

    private static void start(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (Exception problem) {
                fail(problem);
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    /** All messages go to one queue, as those have to whose order counts, each until a broker says that it is stored as it should be. */
    private void publish(String number, String run, String topic, int perSecond) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer("publishers", credentials);
        producer.setNamesrvAddr(endpoints);
        producer.setInstanceName("publisher-" + number);
        if (isDirect()) producer.setPollNameServerInterval(POLL_MILLISECONDS);
        producer.start();
        MessageQueue queue = queueOf(producer, topic, Integer.parseInt(number));
        for (long sequence = 0; !finishing.get(); sequence += 1) {
            byte[] body = (run + "." + number + "." + sequence).getBytes(StandardCharsets.UTF_8);
            while (!isStored(producer, new Message(topic, body), queue, number, sequence)) Thread.sleep(PAUSE_MILLISECONDS);
            tell("confirmed " + number + " " + sequence);
            Thread.sleep(1000 / perSecond);
        }
    }

    /** Threads that send as fast as it goes, to all queues in turn, each a message at a time. */
    private void load(String route, String topic, int threads, int seconds) throws Exception {
        DefaultMQProducer producer = loaders.get(route);
        if (producer == null) {
            producer = new DefaultMQProducer("load", credentials);
            producer.setNamesrvAddr(URLDecoder.decode(route, StandardCharsets.UTF_8));
            producer.setInstanceName("load-" + loaders.size());
            producer.setSendMsgTimeout(SEND_MILLISECONDS);
            producer.start();
            loaders.put(route, producer);
        }
        AtomicLong stored = new AtomicLong();
        CountDownLatch ended = new CountDownLatch(threads);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        byte[] body = new byte[LOAD_BYTES];
        DefaultMQProducer sender = producer;
        for (int thread = 0; thread < threads; thread += 1)
            start(() -> {
                while (System.nanoTime() < deadline) {
                    try {
                        if (sender.send(new Message(topic, body)).getSendStatus() == SendStatus.SEND_OK) stored.incrementAndGet();
                    } catch (MQClientException | RemotingException | MQBrokerException problem) {
                        // It is not counted.
                    }
                }
                ended.countDown();
            });
        ended.await();
        tell("stored " + stored.get());
        tell("done");
    }

    /** Leaves the choice of a queue to the client, which then also sends to a topic that does not exist. */
    private void send(String topic) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer("senders", credentials);
        producer.setNamesrvAddr(endpoints);
        producer.setSendMsgTimeout(PATIENT_MILLISECONDS);
        producer.setMqClientApiTimeout(PATIENT_MILLISECONDS);
        producer.start();
        try {
            tell(producer.send(new Message(topic, topic.getBytes(StandardCharsets.UTF_8))).getSendStatus().name());
        } catch (MQClientException | MQBrokerException problem) {
            tell("refused: " + problem.getMessage().lines().findFirst().orElse(""));
        }
        producer.shutdown();
    }

    /** Commits transactions and ends, as a job does: nobody is left whom a broker could ask about them. */
    private void commit(String topic, int count) throws Exception {
        TransactionMQProducer producer = new TransactionMQProducer("jobs", credentials);
        producer.setNamesrvAddr(endpoints);
        producer.setSendMsgTimeout(PATIENT_MILLISECONDS);
        producer.setTransactionListener(new TransactionListener() {
            public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
                return LocalTransactionState.COMMIT_MESSAGE;
            }

            public LocalTransactionState checkLocalTransaction(MessageExt message) {
                return LocalTransactionState.COMMIT_MESSAGE;
            }
        });
        producer.start();
        for (int number = 0; number < count; number += 1) {
            Message message = new Message(topic, String.valueOf(number).getBytes(StandardCharsets.UTF_8));
            if (producer.sendMessageInTransaction(message, null).getSendStatus() == SendStatus.SEND_OK) tell("committed " + number);
        }
        producer.shutdown();
    }

    /** Fails with each try of the first message, and waits for the message behind it. */
    private void order(String topic, String group) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer("steps", credentials);
        producer.setNamesrvAddr(endpoints);
        producer.start();
        MessageQueue queue = queueOf(producer, topic, 0);
        for (String body : List.of("bad", "good")) {
            Message message = new Message(topic, body.getBytes(StandardCharsets.UTF_8));
            MessageAccessor.putProperty(message, MessageConst.PROPERTY_SHARDING_KEY, "one");
            producer.send(message, queue, PATIENT_MILLISECONDS);
        }
        CountDownLatch done = new CountDownLatch(1);
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group, credentials);
        consumer.setNamesrvAddr(endpoints);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setMaxReconsumeTimes(2);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            String body = new String(messages.get(0).getBody(), StandardCharsets.UTF_8);
            tell("took " + body);
            if (body.equals("bad")) return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
            if (body.equals("good")) done.countDown();
            return ConsumeOrderlyStatus.SUCCESS;
        });
        consumer.start();
        consumers.add(consumer);
        done.await(PATIENT_MILLISECONDS, TimeUnit.MILLISECONDS);
    }

    /** Clients of the proxies get only the settings that `connect` prints. */
    private boolean isDirect() {
        return endpoints.endsWith(":9876");
    }

    private static boolean isStored(DefaultMQProducer producer, Message message, MessageQueue queue, String number, long sequence) {
        tell("sent " + number + " " + sequence);
        try {
            // Other statuses are no errors: the master has the message, and the copy that was asked for is missing.
            return producer.send(message, queue).getSendStatus() == SendStatus.SEND_OK;
        } catch (Exception problem) {
            return false;
        }
    }

    private static MessageQueue queueOf(DefaultMQProducer producer, String topic, int number) throws InterruptedException {
        for (;;) {
            try {
                List<MessageQueue> queues = producer.fetchPublishMessageQueues(topic).stream().sorted().toList();
                return queues.get(number % queues.size());
            } catch (Exception problem) {
                Thread.sleep(PAUSE_MILLISECONDS);
            }
        }
    }

    /** Tries again like a publisher: a start fails when its connection closes, and a consumer starts only once. */
    private void consume(String number, String run, String topic, String group) throws Exception {
        for (;;) {
            DefaultMQPushConsumer consumer = consumerOf(number, run, topic, group);
            try {
                consumer.start();
                consumers.add(consumer);
                return;
            } catch (IllegalStateException problem) {
                System.err.println("consumer " + number + " starts again: " + problem);
                consumer.shutdown();
                Thread.sleep(PAUSE_MILLISECONDS);
            }
        }
    }

    private DefaultMQPushConsumer consumerOf(String number, String run, String topic, String group) throws Exception {
        // Publishers may keep to one group of brokers: each consumer has some of its queues.
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group, credentials, new AllocateMessageQueueAveragelyByCircle());
        consumer.setNamesrvAddr(endpoints);
        consumer.setInstanceName("consumer-" + number + "-" + UUID.randomUUID());
        if (isDirect()) consumer.setPollNameServerInterval(POLL_MILLISECONDS);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        // One thread takes the messages of a queue in their order.
        consumer.setConsumeThreadMin(1);
        consumer.setConsumeThreadMax(1);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            for (MessageExt message : messages) take(number, run, message);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        return consumer;
    }

    private static void take(String number, String run, MessageExt message) {
        String[] parts = new String(message.getBody(), StandardCharsets.UTF_8).split("\\.");
        if (parts[0].equals(run))
            tell("delivered " + number + " " + parts[1] + " " + parts[2] + " " + message.getReconsumeTimes());
    }

    private static synchronized void tell(String line) {
        System.out.println(line);
    }
}
