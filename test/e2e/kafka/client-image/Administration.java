import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;

/** Asks a cluster about itself, and runs Kafka's tools. */
final class Administration {
    private final Properties settings;
    private Admin admin;

    Administration(Properties settings) {
        this.settings = settings;
    }

    void describe() throws Exception {
        var names = admin().listTopics(new ListTopicsOptions().listInternal(true)).names().get();
        for (TopicDescription topic : admin().describeTopics(names).allTopicNames().get().values())
            for (TopicPartitionInfo each : topic.partitions())
                Clients.tell("partition {\"topic\":\"%s\",\"partition\":%d,\"leader\":%d,\"replicas\":%s,\"inSync\":%s}".formatted(
                    topic.name(), each.partition(), each.leader() == null ? -1 : each.leader().id(), ids(each.replicas()), ids(each.isr())));
        QuorumInfo quorum = admin().describeMetadataQuorum().quorumInfo().get();
        long now = quorum.voters().stream().mapToLong(voter -> voter.lastCaughtUpTimestamp().orElse(0)).max().orElse(0);
        for (QuorumInfo.ReplicaState voter : quorum.voters())
            Clients.tell("voter {\"id\":%d,\"leads\":%b,\"behindMilliseconds\":%d}".formatted(
                voter.replicaId(), voter.replicaId() == quorum.leaderId(), now - voter.lastCaughtUpTimestamp().orElse(0)));
    }

    void elect() throws Exception {
        admin().electLeaders(ElectionType.PREFERRED, null).partitions().get();
    }

    /** Passes the settings in a file, whose path replaces the argument SETTINGS. */
    void runTool(String name, List<String> arguments) throws Exception {
        Path file = Files.createTempFile("client", ".properties");
        try (OutputStream output = Files.newOutputStream(file)) {
            settings.store(output, null);
        }
        List<String> words = new ArrayList<>(arguments);
        words.replaceAll(word -> word.equals("SETTINGS") ? file.toString() : word);
        Class.forName("org.apache.kafka.tools." + name).getMethod("main", String[].class).invoke(null, (Object) words.toArray(String[]::new));
    }

    private Admin admin() {
        if (admin == null) admin = Admin.create(settings);
        return admin;
    }

    private static List<Integer> ids(List<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }
}
