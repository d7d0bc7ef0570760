import java.util.Random;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.broker.BrokerController;
import org.apache.rocketmq.broker.transaction.queue.TransactionalMessageBridge;
import org.apache.rocketmq.broker.transaction.queue.TransactionalMessageServiceImpl;
import org.apache.rocketmq.common.BrokerConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.netty.NettyClientConfig;
import org.apache.rocketmq.remoting.netty.NettyServerConfig;
import org.apache.rocketmq.store.config.MessageStoreConfig;
import org.apache.rocketmq.store.timer.TimerWheel;

/** Runs the code of idle-cpu.patch. Prints a step for each result. */
public class IdleBroker {
    static void flushTimerWheel() throws Exception {
        int slots = 1000;
        var wheel = new TimerWheel("/tmp/wheel", slots, 1000);
        var random = new Random(1);
        for (int round = 0; round < 2; round++) {
            for (long slot = 0; slot < 2 * slots; slot++)
                if (slot == 0 || slot == 2 * slots - 1 || random.nextInt(10) == 0)
                    wheel.putSlot(1000 * slot, random.nextLong(), random.nextLong(), random.nextInt(), random.nextInt());
            wheel.flush();
        }
        var stored = new TimerWheel("/tmp/wheel", slots, 1000);
        int differing = 0;
        for (long time = 0; time < 2000L * slots; time += 1000) {
            var one = wheel.getRawSlot(time);
            var other = stored.getRawSlot(time);
            if (one.timeMs != other.timeMs || one.firstPos != other.firstPos || one.lastPos != other.lastPos
                || one.num != other.num || one.magic != other.magic) differing++;
        }
        System.out.println("step: " + differing + " slots differ from their file");
    }

    static void endTransactions() throws Exception {
        var settings = new BrokerConfig();
        settings.setTransactionOpBatchInterval(500);
        var broker = new BrokerController(settings, new NettyServerConfig(), new NettyClientConfig(), new MessageStoreConfig());
        var written = new LinkedBlockingQueue<Message>();
        var service = new TransactionalMessageServiceImpl(new TransactionalMessageBridge(broker, null) {
            @Override
            public boolean writeOp(Integer queue, Message message) {
                return written.add(message);
            }
        });
        for (int round = 0; round < 2; round++) {
            service.deletePrepareMessage(new MessageExt());
            if (written.poll(20, TimeUnit.SECONDS) != null) System.out.println("step: transaction recorded");
            Thread.sleep(1000);
        }
        long now = System.currentTimeMillis();
        System.out.println("step: " + (service.batchSendOpMessage() > now ? "sleeps" : "spins") + " afterwards");
    }

    public static void main(String[] arguments) {
        try {
            flushTimerWheel();
            endTransactions();
        } catch (Exception problem) {
            problem.printStackTrace();
        }
        Runtime.getRuntime().halt(0);
    }
}
