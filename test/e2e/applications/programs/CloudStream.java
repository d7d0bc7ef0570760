package example;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.springframework.amqp.rabbit.connection.CorrelationData;
import org.springframework.amqp.support.AmqpHeaders;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.stream.function.StreamBridge;
import org.springframework.context.annotation.Bean;
import org.springframework.messaging.support.MessageBuilder;

@SpringBootApplication
public class CloudStream extends Traffic {
  // RECIPE

  public static void main(String[] args) throws Exception {
    var context = SpringApplication.run(CloudStream.class, args);
    publish(number -> context.getBean(CloudStream.class).send(context.getBean(StreamBridge.class), number));
  }
}
