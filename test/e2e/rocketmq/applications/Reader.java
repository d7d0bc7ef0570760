import java.io.FileReader;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;

/** Reader PROPERTIES TOPIC GROUP COUNT: prints "took BODY" for each message, until it has COUNT or 40 s have passed. */
public final class Reader {
    public static void main(String[] arguments) throws Exception {
        Properties properties = new Properties();
        properties.load(new FileReader(arguments[0]));
        SessionCredentials login = new SessionCredentials(
            properties.getProperty("rocketmq.consumer.access-key"), properties.getProperty("rocketmq.consumer.secret-key"));
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(null, arguments[2], new AclClientRPCHook(login));
        CountDownLatch missing = new CountDownLatch(Integer.parseInt(arguments[3]));
        consumer.setNamesrvAddr(properties.getProperty("rocketmq.name-server"));
        consumer.subscribe(arguments[1], "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            System.out.println("took " + new String(messages.get(0).getBody()));
            missing.countDown();
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        missing.await(40, TimeUnit.SECONDS);
        consumer.shutdown();
    }
}
