package example;

import com.rabbitmq.stream.Address;
import com.rabbitmq.stream.Environment;
import com.rabbitmq.stream.OffsetSpecification;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Uses a new stream at the node in the argument, and otherwise through the pair in AMQP_URL. */
public class Streams extends Traffic {
  public static void main(String[] args) throws Exception {
    var uri = URI.create(System.getenv("AMQP_URL"));
    var login = uri.getUserInfo().split(":", 2);
    var builder = Environment.builder().username(login[0]).password(login[1]).virtualHost(uri.getPath().substring(1));
    var pair = uri.getHost();
    if (args.length > 0) {
      builder.host(args[0]);
    } else {
      // RECIPE
    }
    var environment = builder.build();
    var stream = "events-" + System.nanoTime();
    environment.streamCreator().stream(stream).create();
    environment.consumerBuilder().stream(stream).offset(OffsetSpecification.first())
        .messageHandler((context, message) -> handle(new String(message.getBodyAsBinary()))).build();
    var producer = environment.producerBuilder().stream(stream).build();
    publish(number -> {
      var confirmed = new CompletableFuture<Boolean>();
      var message = producer.messageBuilder().addData(number.getBytes()).build();
      producer.send(message, status -> confirmed.complete(status.isConfirmed()));
      return confirmed.get(30, TimeUnit.SECONDS);
    });
  }
}
