package example;

import java.util.concurrent.TimeUnit;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.connection.CorrelationData;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class SpringAmqp extends Traffic {
  // RECIPE

  public static void main(String[] args) throws Exception {
    var context = SpringApplication.run(SpringAmqp.class, args);
    publish(number -> context.getBean(SpringAmqp.class).send(context.getBean(RabbitTemplate.class), number));
  }
}
