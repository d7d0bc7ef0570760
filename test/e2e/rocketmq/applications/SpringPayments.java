import org.apache.rocketmq.spring.annotation.RocketMQTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionState;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;

/** SpringPayments PROPERTIES TOPIC BODY...: as Payments, with Spring's starter. It answers no check. */
@EnableAutoConfiguration
@RocketMQTransactionListener
public class SpringPayments implements RocketMQLocalTransactionListener {
    public static void main(String[] arguments) {
        try (ConfigurableApplicationContext context =
            SpringApplication.run(SpringPayments.class, "--spring.config.location=file:" + arguments[0], "--logging.level.root=off")) {
            RocketMQTemplate template = context.getBean(RocketMQTemplate.class);
            template.getProducer().setSendMsgTimeout(60_000);
            for (int index = 2; index < arguments.length; index += 1) {
                template.sendMessageInTransaction(arguments[1], MessageBuilder.withPayload(arguments[index]).build(), arguments[index]);
            }
        }
        System.exit(0);
    }

    public RocketMQLocalTransactionState executeLocalTransaction(Message message, Object body) {
        return body.toString().startsWith("cancelled") ? RocketMQLocalTransactionState.ROLLBACK : RocketMQLocalTransactionState.COMMIT;
    }

    public RocketMQLocalTransactionState checkLocalTransaction(Message message) {
        return RocketMQLocalTransactionState.UNKNOWN;
    }
}
