import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.commons.lang3.tuple.Triple;
import org.apache.rocketmq.broker.BrokerController;
import org.apache.rocketmq.broker.failover.EscapeBridge;
import org.apache.rocketmq.broker.processor.PopReviveService;
import org.apache.rocketmq.common.BrokerConfig;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageExtBrokerInner;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.netty.NettyServerConfig;
import org.apache.rocketmq.store.PutMessageResult;
import org.apache.rocketmq.store.PutMessageStatus;
import org.apache.rocketmq.store.config.MessageStoreConfig;
import org.apache.rocketmq.store.pop.PopCheckPoint;

/** Redelivers a message of another broker group, whose responses all arrive on one thread. Prints each step. */
public class RemoteRedelivery {
    static final Executor RESPONSES =
        CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS, Executors.newSingleThreadExecutor());

    static class OtherGroup extends EscapeBridge {
        OtherGroup(BrokerController broker) {
            super(broker);
        }

        @Override
        public CompletableFuture<Triple<MessageExt, String, Boolean>> getMessageAsync(
            String topic, long offset, int queue, String group, boolean decompress) {
            return CompletableFuture.supplyAsync(() -> Triple.of(null, "try again later", true), RESPONSES);
        }

        @Override
        public PutMessageResult putMessageToSpecificQueue(MessageExtBrokerInner message) {
            CompletableFuture.runAsync(() -> System.out.println("step: checkpoint stored"), RESPONSES).join();
            return new PutMessageResult(PutMessageStatus.PUT_OK, null, true);
        }
    }

    static void redeliver() throws ReflectiveOperationException {
        var broker = new BrokerController(
            new BrokerConfig(), new NettyServerConfig(), new NettyClientConfig(), new MessageStoreConfig()) {
            @Override
            public EscapeBridge getEscapeBridge() {
                return new OtherGroup(this);
            }
        };
        var service = new PopReviveService(broker, "revive", 0);
        service.setShouldRunPopRevive(true);
        var checkpoint = new PopCheckPoint();
        checkpoint.setNum((byte) 1);
        var revive = PopReviveService.class.getDeclaredMethod("reviveMsgFromCk", PopCheckPoint.class);
        revive.setAccessible(true);
        revive.invoke(service, checkpoint);
        System.out.println("step: offset may advance");
    }

    public static void main(String[] arguments) {
        try {
            redeliver();
            CompletableFuture.runAsync(() -> System.out.println("step: responses arrive"), RESPONSES)
                .get(10, TimeUnit.SECONDS);
        } catch (Exception error) {
            error.printStackTrace();
        }
        // The broker's threads would keep the process alive.
        System.exit(0);
    }
}
