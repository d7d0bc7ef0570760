import java.io.FileReader;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * Features PROPERTIES GROUP: tries the features of rocketmq-client, and prints "FEATURE: works" or "FEATURE: REASON".
 * PROPERTIES is the output of `connect`. Each message has GROUP as its key, so that runs ignore each other.
 */
public final class Features implements TransactionListener {
    private static final String TOPIC = "shop-mixed";
    private static final int PATIENT_MILLISECONDS = 60_000;
    private static final int BRIEF_MILLISECONDS = 3000;

    private final String group;
    private final TransactionMQProducer producer;
    private final DefaultMQPushConsumer consumer;
    private final List<String> received = new CopyOnWriteArrayList<>();

    private Features(Properties properties, String group) {
        this.group = group;
        AclClientRPCHook credentials = new AclClientRPCHook(new SessionCredentials(
            properties.getProperty("rocketmq.producer.access-key"), properties.getProperty("rocketmq.producer.secret-key")));
        producer = new TransactionMQProducer(group, credentials);
        producer.setNamesrvAddr(properties.getProperty("rocketmq.name-server"));
        producer.setSendMsgTimeout(PATIENT_MILLISECONDS);
        // A broker finds the requester of a reply by its heartbeat.
        producer.setHeartbeatBrokerInterval(1000);
        producer.setTransactionListener(this);
        consumer = new DefaultMQPushConsumer(null, group, credentials);
        consumer.setNamesrvAddr(producer.getNamesrvAddr());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setMaxReconsumeTimes(3);
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            context.setDelayLevelWhenNextConsume(1);
            return take(messages.get(0)) ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS : ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
    }

    public static void main(String[] arguments) throws Exception {
        Properties properties = new Properties();
        properties.load(new FileReader(arguments[0]));
        try {
            new Features(properties, arguments[1]).tryAll();
        } catch (Throwable problem) {
            problem.printStackTrace();
        }
        // Threads of the clients would keep the process alive.
        Runtime.getRuntime().halt(0);
    }

    private void tryAll() throws Exception {
        producer.start();
        if (!attempt("send", () -> producer.send(message(TOPIC, "plain")))) return;
        consumer.subscribe(TOPIC, "*");
        consumer.start();
        attempt("consume", () -> await("plain", 1, PATIENT_MILLISECONDS));
        attempt("ordered to MIXED", () -> producer.send(message(TOPIC, "ordered"), (queues, message, key) -> queues.get(0), 0));
        attempt("ordered to FIFO", () -> producer.send(message("shop-fifo", "ordered"), (queues, message, key) -> queues.get(0), 0));
        attempt("delay level", () -> {
            Message message = message(TOPIC, "delayed");
            message.setDelayTimeLevel(1);
            producer.send(message);
            return await("delayed", 1, PATIENT_MILLISECONDS);
        });
        attempt("transaction", () -> producer.sendMessageInTransaction(message(TOPIC, "committed"), null));
        attempt("maxReconsumeTimes", () -> {
            producer.send(message(TOPIC, "bad"));
            return await("bad", 4, PATIENT_MILLISECONDS);
        });
        // The retries have given the commit some seconds.
        attempt("commit", () -> await("committed", 1, BRIEF_MILLISECONDS));
        attempt("query by key", () -> producer.queryMessage(TOPIC, group, 1, 0, Long.MAX_VALUE));
        attempt("request and reply", () -> producer.request(message(TOPIC, "request"), 4 * BRIEF_MILLISECONDS));
        attempt("without permission", () -> producer.send(message("orders", "forbidden")));
    }

    private Message message(String topic, String body) {
        return new Message(topic, "", group, body.getBytes());
    }

    private boolean take(MessageExt message) {
        if (!group.equals(message.getKeys())) return true;
        String body = new String(message.getBody());
        received.add(body);
        if (body.equals("request")) attempt("reply", () -> producer.send(MessageUtil.createReplyMessage(message, message.getBody())));
        return !body.equals("bad");
    }

    private boolean await(String body, int times, int milliseconds) throws InterruptedException {
        for (int waited = 0; received.stream().filter(body::equals).count() < times; waited += 100) {
            if (waited > milliseconds) throw new IllegalStateException("not received");
            Thread.sleep(100);
        }
        return true;
    }

    private static boolean attempt(String feature, Callable<?> work) {
        try {
            work.call();
            System.out.println(feature + ": works");
            return true;
        } catch (Exception problem) {
            System.out.println(feature + ": " + (problem + " " + problem.getCause()).replace('\n', ' '));
            return false;
        }
    }

    public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
        return LocalTransactionState.COMMIT_MESSAGE;
    }

    /** A transaction then arrives by its commit alone. */
    public LocalTransactionState checkLocalTransaction(MessageExt message) {
        return LocalTransactionState.UNKNOW;
    }
}
