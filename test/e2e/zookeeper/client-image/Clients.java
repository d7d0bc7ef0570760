import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/**
 * ZooKeeper's own client. Standard input tells it what to do, a line of URL-encoded words each. Standard output tells what happens.
 *
 * <pre>
 * login USER PASSWORD                    is the login of all sessions
 * trust PEM                              lets all sessions use TLS
 * write NUMBER RUN SERVERS PER_SECOND    tells "sent NUMBER SEQUENCE" and "confirmed NUMBER SEQUENCE"; keeps its session
 * probe NUMBER RUN SERVERS PER_SECOND    tells the same; opens a session on the next server after each failure
 * finish                                 writes nothing new
 * read NUMBER RUN SERVERS                tells "delivered NUMBER WRITER SEQUENCE" of each write that is there, then "done"
 * exchange SERVERS                       creates, reads and deletes a node; tells "done" or "failed REASON"
 * </pre>
 *
 * The clients end with standard input.
 */
public final class Clients {
    /** The shortest that servers grant. A client leaves a silent server after two thirds of it. */
    private static final int SESSION_MILLISECONDS = 4000;
    /** Lets a busy machine finish a handshake. */
    private static final int PATIENT_SESSION_MILLISECONDS = 30_000;

    interface Work {
        void run() throws Exception;
    }

    public static void main(String[] arguments) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine())
            obey(Arrays.stream(line.split(" ", -1)).map(word -> URLDecoder.decode(word, StandardCharsets.UTF_8)).toList());
        // Writers may still wait for an answer, and nobody for them.
        Runtime.getRuntime().halt(0);
    }

    private static void obey(List<String> words) throws IOException {
        switch (words.get(0)) {
            case "login" -> logIn(words.get(1), words.get(2));
            case "trust" -> trust(words.get(1));
            case "write", "probe" -> start(new Writer(words.get(0).equals("probe"), words.get(1), words.get(2), words.get(3), Integer.parseInt(words.get(4)))::write);
            case "finish" -> Writer.finishing = true;
            case "read" -> start(() -> read(words.get(1), words.get(2), words.get(3)));
            case "exchange" -> exchange(words.get(1));
            default -> throw new IllegalArgumentException(words.get(0));
        }
    }

    private static void logIn(String user, String password) {
        AppConfigurationEntry entry = new AppConfigurationEntry(
            "org.apache.zookeeper.server.auth.DigestLoginModule", LoginModuleControlFlag.REQUIRED, Map.of("username", user, "password", password));
        Configuration.setConfiguration(new Configuration() {
            @Override
            public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
                return new AppConfigurationEntry[] {entry};
            }
        });
    }

    private static void trust(String authority) throws IOException {
        System.setProperty("zookeeper.client.secure", "true");
        System.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
        System.setProperty("zookeeper.ssl.trustStore.location", Files.writeString(Files.createTempFile("authority", ".pem"), authority).toString());
    }

    static ZooKeeper open(String servers) throws IOException {
        return new ZooKeeper(servers, SESSION_MILLISECONDS, event -> {});
    }

    /** Tries each server once. A session begins with any of them, and fails its waiting requests if that one is down. */
    private static ZooKeeper openPatiently(String servers) throws IOException, KeeperException, InterruptedException {
        ZooKeeper session = new ZooKeeper(servers, PATIENT_SESSION_MILLISECONDS, event -> {});
        for (int untried = servers.split(",").length - 1; ; untried--) {
            try {
                session.exists("/any", false);
                return session;
            } catch (KeeperException.ConnectionLossException problem) {
                if (untried == 0) throw problem;
            }
        }
    }

    /** Asks for each node by its name, since a list of many children exceeds the limit of an answer. */
    private static void read(String number, String run, String servers) throws Exception {
        ZooKeeper session = openPatiently(servers);
        // A write goes through the leader, so this server then has all earlier ones.
        session.create("/" + run + "/reader-", new byte[0], Ids.CREATOR_ALL_ACL, CreateMode.EPHEMERAL_SEQUENTIAL);
        for (var writer : Writer.SENT.entrySet())
            for (int sequence = 0; sequence <= writer.getValue(); sequence++)
                if (session.exists(Writer.pathOf(run, writer.getKey(), sequence), false) != null)
                    tell("delivered " + number + " " + writer.getKey() + " " + sequence);
        session.close();
        tell("done");
    }

    private static void exchange(String servers) throws IOException {
        byte[] data = "there and back".getBytes(StandardCharsets.UTF_8);
        try {
            ZooKeeper session = openPatiently(servers);
            String path = session.create("/exchange-", data, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT_SEQUENTIAL);
            byte[] read = session.getData(path, false, null);
            session.delete(path, -1);
            session.close();
            tell(Arrays.equals(read, data) ? "done" : "failed the node has other data");
        } catch (KeeperException | InterruptedException problem) {
            tell("failed " + problem.getClass().getSimpleName() + ": " + problem.getMessage());
        }
    }

    static void start(Work work) {
        new Thread(() -> {
            try {
                work.run();
            } catch (Exception problem) {
                problem.printStackTrace();
                Runtime.getRuntime().halt(1);
            }
        }).start();
    }

    static synchronized void tell(String line) {
        System.out.println(line);
    }
}
