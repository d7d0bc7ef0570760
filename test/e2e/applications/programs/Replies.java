package example;

import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Answers requests, or with an argument sends them. A request counts as confirmed once it has its reply. */
@SpringBootApplication
public class Replies extends Traffic {
  @RabbitListener(queues = "quotes")
  String reply(String number) {
    handle(number);
    return number;
  }

  public static void main(String[] args) throws Exception {
    var template = SpringApplication.run(Replies.class, args).getBean(RabbitTemplate.class);
    if (args.length > 0) publish(number -> number.equals(template.convertSendAndReceive("requests", "quote", number)));
  }
}
