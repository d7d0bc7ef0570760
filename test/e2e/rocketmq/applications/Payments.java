import java.io.FileReader;
import java.util.Properties;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * Payments PROPERTIES TOPIC BODY...: sends each body in a transaction, and exits. PROPERTIES is the output of `connect`.
 * It rolls back a body that begins with "cancelled". One that begins with "checked" it commits only when a broker asks.
 */
public final class Payments implements TransactionListener {
    private static volatile boolean isOpen;

    public static void main(String[] arguments) throws Exception {
        Properties properties = new Properties();
        properties.load(new FileReader(arguments[0]));
        SessionCredentials login = new SessionCredentials(
            properties.getProperty("rocketmq.producer.access-key"), properties.getProperty("rocketmq.producer.secret-key"));
        TransactionMQProducer producer = new TransactionMQProducer(properties.getProperty("rocketmq.producer.group"), new AclClientRPCHook(login));
        producer.setNamesrvAddr(properties.getProperty("rocketmq.name-server"));
        producer.setSendMsgTimeout(60_000);
        producer.setTransactionListener(new Payments());
        producer.start();
        try {
            for (int index = 2; index < arguments.length; index += 1) {
                producer.sendMessageInTransaction(new Message(arguments[1], arguments[index].getBytes()), null);
                while (isOpen) Thread.sleep(1000);
            }
        } finally {
            producer.shutdown();
        }
    }

    public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
        String body = new String(message.getBody());
        isOpen = body.startsWith("checked");
        if (isOpen) return LocalTransactionState.UNKNOW;
        return body.startsWith("cancelled") ? LocalTransactionState.ROLLBACK_MESSAGE : LocalTransactionState.COMMIT_MESSAGE;
    }

    /** A message arrives if a broker asks about it, so a rollback must have reached the broker. */
    public LocalTransactionState checkLocalTransaction(MessageExt message) {
        if (new String(message.getBody()).startsWith("checked")) isOpen = false;
        return LocalTransactionState.COMMIT_MESSAGE;
    }
}
