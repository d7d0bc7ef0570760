import com.sun.tools.attach.VirtualMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * Ends the wait of a stopping broker for a controller's approval. Its argument is the broker's process id.
 *
 * Kafka waits five minutes, and has no setting for that. When the waiting thread is interrupted, Kafka logs
 * an error and continues its shutdown: it flushes its logs, and marks them as cleanly closed.
 */
public class EndWait {
  /** Loads this class into the broker as a Java agent. */
  public static void main(String[] arguments) throws Exception {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    manifest.getMainAttributes().putValue("Agent-Class", "EndWait");
    Path jar = Files.createTempFile("end-wait", ".jar");
    jar.toFile().deleteOnExit();
    try (var output = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
      output.putNextEntry(new JarEntry("EndWait.class"));
      EndWait.class.getClassLoader().getResourceAsStream("EndWait.class").transferTo(output);
    }
    VirtualMachine.attach(arguments[0]).loadAgent(jar.toString());
  }

  public static void agentmain(String unused) throws InterruptedException {
    for (int attempt = 0; attempt < 100; attempt++) {
      for (var thread : Thread.getAllStackTraces().entrySet()) {
        if (awaitsApproval(thread.getValue())) {
          thread.getKey().interrupt();
          return;
        }
      }
      Thread.sleep(100);
    }
  }

  /** Matches only that wait, since an interrupt would abort the flush of a log. */
  private static boolean awaitsApproval(StackTraceElement[] stack) {
    for (int depth = 2; depth < stack.length; depth++) {
      if (isCall(stack[depth], "kafka.server.BrokerServer", "shutdown")
          && isCall(stack[depth - 2], CompletableFuture.class.getName(), "timedGet")) return true;
    }
    return false;
  }

  private static boolean isCall(StackTraceElement frame, String type, String method) {
    return frame.getClassName().equals(type) && frame.getMethodName().equals(method);
  }
}
