import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/**
 * Creates numbered nodes one after the other, each until it is acknowledged.
 *
 * A plain writer leaves reconnecting to the library, which pauses for up to 2 s before each try. A probe opens a new session on
 * the next server instead, so its wait shows when the ensemble serves again.
 */
final class Writer {
    /** Highest sequence that each writer has sent. */
    static final Map<String, Integer> SENT = new ConcurrentHashMap<>();
    static volatile boolean finishing;

    private static final int PROBE_MILLISECONDS = 700;
    private static final int RETRY_MILLISECONDS = 50;
    private static final byte[] DATA = new byte[64];

    private final boolean probes;
    private final String number;
    private final String run;
    private final String servers;
    private final int perSecond;
    private ZooKeeper session;
    private int sessions;

    Writer(boolean probes, String number, String run, String servers, int perSecond) {
        this.probes = probes;
        this.number = number;
        this.run = run;
        this.servers = servers;
        this.perSecond = perSecond;
    }

    static String pathOf(String run, String number, int sequence) {
        return "/" + run + "/" + number + "." + sequence;
    }

    void write() throws Exception {
        open();
        while (!created("/" + run)) Thread.sleep(RETRY_MILLISECONDS);
        for (int sequence = 0; !finishing; sequence++) {
            SENT.put(number, sequence);
            while (!sent(sequence)) Thread.sleep(RETRY_MILLISECONDS);
            Clients.tell("confirmed " + number + " " + sequence);
            Thread.sleep(1000 / perSecond);
        }
    }

    private boolean sent(int sequence) throws Exception {
        Clients.tell("sent " + number + " " + sequence);
        return created(pathOf(run, number, sequence));
    }

    /** Only a session that has logged in may give a node this ACL. */
    private boolean created(String path) throws Exception {
        CompletableFuture<Code> answer = new CompletableFuture<>();
        session.create(path, DATA, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT, (code, asked, context, name) -> answer.complete(Code.get(code)), null);
        if (probes) answer.completeOnTimeout(Code.CONNECTIONLOSS, PROBE_MILLISECONDS, TimeUnit.MILLISECONDS);
        Code code = answer.get();
        switch (code) {
            // A node exists when the answer to an earlier try was lost.
            case OK, NODEEXISTS -> {
                return true;
            }
            case CONNECTIONLOSS, SESSIONMOVED, SESSIONEXPIRED -> {
                if (probes || code == Code.SESSIONEXPIRED) open();
                return false;
            }
            default -> throw KeeperException.create(code, path);
        }
    }

    private void open() throws IOException {
        // Closing waits for the server, which may be gone.
        if (session != null) Clients.start(session::close);
        String[] each = servers.split(",");
        session = Clients.open(probes ? each[sessions++ % each.length] : servers);
    }
}
