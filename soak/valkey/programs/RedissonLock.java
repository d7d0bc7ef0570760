import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.config.Config;

/** Passes a lock to a waiting owner, which learns of the release through a channel. */
public class RedissonLock {
  public static void main(String[] arguments) throws Exception {
    // RECIPE
    var client = Redisson.create(config);
    try {
      var lock = client.getLock(client.getId());
      lock.lock();
      var waiting = lock.tryLockAsync(20, 1, TimeUnit.SECONDS, -1);
      Thread.sleep(500);
      lock.unlock();
      System.out.println("handed over: " + waiting.get());
    } finally {
      client.shutdown();
    }
  }
}
