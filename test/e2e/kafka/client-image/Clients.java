import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;

/**
 * Kafka's own clients. Standard input tells them what to do, a line of URL-encoded words each. Standard output tells what happens.
 *
 * <pre>
 * set KEY VALUE                            is a setting of all clients that start later
 * publish NUMBER RUN TOPIC PER_SECOND      tells "sent NUMBER SEQUENCE" and "confirmed NUMBER SEQUENCE"
 * transact NUMBER RUN TOPIC PER_SECOND ID  tells the same of transactions, each with a part in every partition
 * consume NUMBER RUN TOPIC GROUP           tells "delivered NUMBER AGAIN PARTITION BODY", the body without the run
 * commit TOPIC GROUP...                    tells "fetched GROUP OFFSET" and "committed GROUP OFFSET" in turn
 * finish                                   sends nothing new
 * </pre>
 *
 * Jobs run one after the other. Each ends with "done", or with "failed REASON".
 *
 * <pre>
 * read NUMBER RUN TOPIC                    tells "delivered" of all that the topic has now
 * exchange TOPIC COUNT [GROUP]             sends messages and reads them back; tells "sent COUNT" and "read COUNT"
 * fill TOPIC COUNT BYTES AGE_DAYS ENDING   see Records
 * list TOPIC                               see Records
 * drain TOPIC GROUP                        see Records
 * describe                                 tells the partitions and the voters, a line of JSON each
 * elect                                    lets the preferred replicas lead
 * tool CLASS ARGUMENT...                   runs a tool of Kafka with the settings; most tools end the process
 * </pre>
 *
 * The clients end with standard input.
 */
public final class Clients {
    private final Properties settings = new Properties();
    private final Administration administration = new Administration(settings);

    interface Work {
        void run() throws Exception;
    }

    public static void main(String[] arguments) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, problem) -> fail(problem));
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        Clients clients = new Clients();
        for (String line = input.readLine(); line != null; line = input.readLine())
            clients.obey(Arrays.stream(line.split(" ", -1)).map(word -> URLDecoder.decode(word, StandardCharsets.UTF_8)).toList());
        // Publishers may still wait for an answer, and nobody for them.
        Runtime.getRuntime().halt(0);
    }

    private void obey(List<String> words) {
        Properties now = (Properties) settings.clone();
        switch (words.get(0)) {
            case "set" -> settings.put(words.get(1), words.get(2));
            case "publish" -> start(() -> publisherOf(now, words).publish());
            case "transact" -> start(() -> publisherOf(now, words).transact(words.get(5)));
            case "consume" -> start(() -> readerOf(now, words).consume(words.get(4)));
            case "commit" -> commit(Admin.create(now), words.get(1), words.subList(2, words.size()));
            case "finish" -> Publisher.finishing = true;
            case "read" -> job(() -> readerOf(now, words).readAll());
            case "exchange" -> job(() -> exchange(now, words));
            case "fill" -> job(() -> new Records(now, words.get(1))
                .fill(Integer.parseInt(words.get(2)), Integer.parseInt(words.get(3)), Integer.parseInt(words.get(4)), words.get(5)));
            case "list" -> job(() -> new Records(now, words.get(1)).list());
            case "drain" -> job(() -> new Records(now, words.get(1)).drain(words.get(2)));
            case "describe" -> job(administration::describe);
            case "elect" -> job(administration::elect);
            case "tool" -> job(() -> administration.runTool(words.get(1), words.subList(2, words.size())));
            default -> throw new IllegalArgumentException(words.get(0));
        }
    }

    private static Publisher publisherOf(Properties settings, List<String> words) {
        return new Publisher(settings, Integer.parseInt(words.get(1)), words.get(2), words.get(3), Integer.parseInt(words.get(4)));
    }

    private static Reader readerOf(Properties settings, List<String> words) {
        return new Reader(settings, words.get(1), words.get(2), words.get(3));
    }

    private static void commit(Admin admin, String topic, List<String> groups) {
        for (String group : groups) start(() -> new Committer(admin, group, topic).commit());
    }

    private static void exchange(Properties settings, List<String> words) throws Exception {
        String run = Long.toHexString(System.nanoTime());
        int count = Integer.parseInt(words.get(2));
        var firstOffsets = Publisher.sendAll(settings, run, words.get(1), count);
        tell("sent " + count);
        if (words.size() > 3) settings.put("group.id", words.get(3));
        tell("read " + new Reader(settings, "0", run, words.get(1)).countFrom(firstOffsets));
    }

    private static void job(Work work) {
        try {
            work.run();
            tell("done");
        } catch (Exception problem) {
            tell("failed " + reasonOf(problem));
        }
    }

    private static void start(Work work) {
        new Thread(() -> {
            try {
                work.run();
            } catch (Exception problem) {
                fail(problem);
            }
        }).start();
    }

    private static void fail(Throwable problem) {
        problem.printStackTrace();
        Runtime.getRuntime().halt(1);
    }

    /** Names a problem and its causes in one line. */
    static String reasonOf(Throwable problem) {
        String own = (problem.getClass().getSimpleName() + ": " + problem.getMessage()).replace('\n', ' ');
        return problem.getCause() == null ? own : own + "; " + reasonOf(problem.getCause());
    }

    static synchronized void tell(String line) {
        System.out.println(line);
    }
}
