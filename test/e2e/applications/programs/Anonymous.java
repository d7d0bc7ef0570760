package example;

import java.net.URI;
import org.springframework.amqp.core.AnonymousQueue;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitAdmin;

/** Declares an anonymous queue, as Spring Cloud Stream does for a consumer without a group. */
public class Anonymous {
  public static void main(String[] args) {
    var factory = new CachingConnectionFactory(URI.create(System.getenv("AMQP_URL")));
    try {
      new RabbitAdmin(factory).declareQueue(new AnonymousQueue());
    } finally {
      factory.destroy();
    }
  }
}
