import java.io.FileInputStream;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;

/** Counts `orders` into `totals`, which needs a repartition topic and a changelog topic. */
public class CountOrders {
  public static void main(String[] args) throws Exception {
    var properties = new Properties();
    try (var file = new FileInputStream(args[0])) {
      properties.load(file);
    }
    var builder = new StreamsBuilder();
    builder
        .stream("orders", Consumed.with(Serdes.String(), Serdes.String()))
        .groupBy((key, order) -> "all", Grouped.with(Serdes.String(), Serdes.String()))
        .count()
        .toStream()
        .peek((key, count) -> System.out.println("counted " + count))
        .to("totals");
    new KafkaStreams(builder.build(), properties).start();
  }
}
