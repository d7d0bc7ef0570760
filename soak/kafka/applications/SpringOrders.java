import java.util.Scanner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.kafka.annotation.DltHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;

/** Sends each line of standard input to `orders`, and prints what its listener receives. */
@EnableAutoConfiguration
@EnableScheduling
public class SpringOrders {
  @RetryableTopic(attempts = "2")
  @KafkaListener(topics = "orders")
  public void receive(String order) {
    if (order.equals("invalid")) throw new IllegalStateException("invalid order");
    System.out.println("received " + order);
  }

  @DltHandler
  public void receiveDeadLetter(String order) {
    System.out.println("dead-lettered " + order);
  }

  @SuppressWarnings("unchecked")
  public static void main(String[] args) throws Exception {
    try (var context = SpringApplication.run(SpringOrders.class, args)) {
      KafkaTemplate<String, String> template = context.getBean(KafkaTemplate.class);
      for (var input = new Scanner(System.in); input.hasNextLine(); ) {
        String order = input.nextLine();
        template.send("orders", order, order).get();
        System.out.println("confirmed " + order);
      }
    }
  }
}
