import java.util.Scanner;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;

/** Provides a service, or calls it for each line of standard input. Reads `dubbo.properties`. */
public class DubboGreeter {
  public interface Greeter {
    String greet(String name);
  }

  public static class Provider implements Greeter {
    @Override
    public String greet(String name) {
      return "hello " + name;
    }
  }

  public static void main(String[] args) {
    var bootstrap = DubboBootstrap.getInstance().application(args[0]);
    if (args[0].equals("provider")) provide(bootstrap);
    else consume(bootstrap);
  }

  private static void provide(DubboBootstrap bootstrap) {
    var service = new ServiceConfig<Greeter>();
    service.setInterface(Greeter.class);
    service.setRef(new Provider());
    bootstrap.service(service).start();
    System.out.println("provider is registered");
    bootstrap.await();
  }

  private static void consume(DubboBootstrap bootstrap) {
    var reference = new ReferenceConfig<Greeter>();
    reference.setInterface(Greeter.class);
    reference.setTimeout(30_000);
    bootstrap.reference(reference).start();
    for (var input = new Scanner(System.in); input.hasNextLine(); )
      System.out.println(reference.get().greet(input.nextLine()));
  }
}
