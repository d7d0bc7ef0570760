import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.core.RocketMQListener;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/** SpringShop PROPERTIES GROUP: sends and receives with Spring's starter, configured by PROPERTIES alone. Prints as Features does. */
@EnableAutoConfiguration
@RocketMQMessageListener(topic = "shop-mixed", consumerGroup = "${group}")
public class SpringShop implements RocketMQListener<String> {
    private static final CountDownLatch RECEIVED = new CountDownLatch(1);
    private static volatile String group;

    public static void main(String[] arguments) {
        group = arguments[1];
        try {
            RocketMQTemplate template = SpringApplication
                .run(SpringShop.class, "--spring.config.location=file:" + arguments[0], "--group=" + group, "--logging.level.root=off")
                .getBean(RocketMQTemplate.class);
            // A new consumer group begins at the end of the topic.
            for (int count = 0; count < 60 && !RECEIVED.await(1, TimeUnit.SECONDS); count += 1) {
                try {
                    template.syncSend("shop-mixed", group, 60_000);
                } catch (RuntimeException problem) {
                    // A busy proxy can miss the client's fixed 3 s for its first routes.
                    if (count >= 5) throw problem;
                }
            }
            System.out.println("send: works");
            System.out.println(RECEIVED.getCount() == 0 ? "consume: works" : "consume: not received");
        } catch (Throwable problem) {
            System.out.println("send: " + (problem + " " + problem.getCause()).replace('\n', ' '));
        }
        // Threads of the clients would keep the process alive.
        Runtime.getRuntime().halt(0);
    }

    public void onMessage(String body) {
        if (body.equals(group)) RECEIVED.countDown();
    }
}
