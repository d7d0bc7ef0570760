import java.util.UUID;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.data.redis.RedisIndexedSessionRepository;
import org.springframework.session.data.redis.config.ConfigureRedisAction;
import org.springframework.session.data.redis.config.annotation.web.http.EnableRedisIndexedHttpSession;

/** Prints whether a cache keeps and evicts a value, and with the profile `sessions`, finds a session. */
@EnableAutoConfiguration
@EnableCaching
@Import({SpringCache.Tokens.class, SpringCache.Sessions.class})
public class SpringCache {
  public static class Tokens {
    @Cacheable("tokens")
    public String get() {
      return UUID.randomUUID().toString();
    }

    @CacheEvict(cacheNames = "tokens", allEntries = true)
    public void evictAll() {}
  }

  @Profile("sessions")
  @EnableRedisIndexedHttpSession
  public static class Sessions {
    // RECIPE
  }

  static <S extends Session> void findSession(FindByIndexNameSessionRepository<S> sessions) {
    var session = sessions.createSession();
    session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "ada");
    sessions.save(session);
    System.out.println("session: " + sessions.findByPrincipalName("ada").containsKey(session.getId()));
  }

  public static void main(String[] arguments) throws InterruptedException {
    try (var context = SpringApplication.run(SpringCache.class, arguments)) {
      var tokens = context.getBean(Tokens.class);
      var first = tokens.get();
      // Spring writes and clears a cache asynchronously.
      Thread.sleep(2000);
      var isCached = tokens.get().equals(first);
      tokens.evictAll();
      Thread.sleep(2000);
      System.out.println("cached: " + isCached + ", evicted: " + !tokens.get().equals(first));
      context.getBeanProvider(RedisIndexedSessionRepository.class).ifAvailable(SpringCache::findSession);
    }
  }
}
