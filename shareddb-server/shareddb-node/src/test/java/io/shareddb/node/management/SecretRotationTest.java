package io.shareddb.node.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.member.ClusterSecret.Purpose;
import io.shareddb.cluster.member.FileStateStore;
import io.shareddb.cluster.secret.RotationView;
import io.shareddb.cluster.secret.SecretState;
import io.shareddb.cluster.secret.SecretState.Stage;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.tls.NodeTrust;
import io.shareddb.testing.GoldenFiles;
import io.shareddb.testing.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Rotates the secret of three nodes, which share one encrypted value and have their secrets in files. */
class SecretRotationTest {
    private static final String OLD = "key:" + "a".repeat(64);
    private static final String NEW = "key:" + "b".repeat(64);
    private static final String ENCRYPTED = "Secrets are encrypted with the current CLUSTER_SECRET";
    private static final String COMPLETE = "No node accepts the previous CLUSTER_SECRET any more";

    private final List<Node> nodes = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private byte[] stored = new byte[0];
    private boolean hasLeader = true;

    @TempDir
    Path directory;

    @BeforeEach
    void startWithTheOldSecret() throws IOException {
        for (String name : List.of("a", "b", "c")) {
            nodes.add(new Node(name, OLD, ""));
        }
        nodes.getFirst().write();
    }

    @AfterEach
    void stop() {
        nodes.forEach(Node::stop);
    }

    /** Lets all running nodes poll until nothing changes, and checks after each step that all can read the value. */
    private void settle() {
        for (int round = 0; round < 12; round++) {
            for (Node node : running()) {
                node.rotation.poll();
                node.write();
                assertReadable();
            }
        }
    }

    private void assertReadable() {
        for (Node node : running()) {
            assertThat(node.read(stored)).as("%s in %s", node.name, stages()).isPresent();
        }
    }

    private List<Node> running() {
        return nodes.stream().filter(node -> node.up).toList();
    }

    private List<Stage> stages() {
        return nodes.stream().map(node -> node.trust.state().stage()).toList();
    }

    private void giveAll(String secret, String previous) throws IOException {
        for (Node node : nodes) {
            node.give(secret, previous);
        }
    }

    private void restartAll() throws IOException {
        for (Node node : nodes) {
            node.restart();
            settle();
        }
    }

    @Test
    void changedFilesRetireTheOldSecretWithoutARestart() throws IOException {
        byte[] forged = stored;
        giveAll(NEW, OLD);
        settle();

        assertThat(stages()).containsOnly(Stage.COMPLETE);
        assertThat(events).containsExactly(ENCRYPTED, COMPLETE);
        restartAll(); // The old secret is still in the files.
        for (Node node : nodes) {
            assertThat(node.read(forged)).isEmpty();
            assertThat(node.trust.peerKeys()).hasSize(1);
            assertThat(node.rotation.warning()).isEmpty();
        }
        assertThat(events).hasSize(2);
    }

    @Test
    void rotationWaitsForANodeThatIsDownOrLacksTheNewSecret() throws IOException {
        Node late = nodes.getLast();
        late.stop();
        nodes.get(0).give(NEW, OLD);
        nodes.get(1).give(NEW, OLD);
        settle();
        assertThat(nodes.getFirst().rotation.warning())
                .isEqualTo("the previous CLUSTER_SECRET may still work; the rotation waits for a response from c");

        late.restart();
        settle();
        assertThat(nodes.getFirst().rotation.warning()).endsWith("the new secret is missing on c");
        assertThat(events).isEmpty();

        late.give(NEW, OLD);
        late.restart();
        settle();
        assertThat(stages()).containsOnly(Stage.COMPLETE);
    }

    @Test
    void removalOfALostNodeLetsTheRotationFinish() throws IOException {
        giveAll(NEW, OLD);
        nodes.getLast().stop();
        settle();
        nodes.removeLast();
        settle();
        assertThat(stages()).containsOnly(Stage.COMPLETE);
    }

    @Test
    void oldSecretStaysUntilTheDataIsEncryptedAgain() throws IOException {
        hasLeader = false;
        giveAll(NEW, OLD);
        settle();
        giveAll(NEW, "");
        settle();
        assertThat(stages()).containsOnly(Stage.SWITCHED);
        assertThat(nodes.getFirst().rotation.warning()).contains("the old secret is still needed", "no leader");

        hasLeader = true;
        settle();
        assertThat(stages()).containsOnly(Stage.SINGLE);
    }

    @Test
    void fileThatLosesTheSecretInUseIsNotLoaded() throws IOException {
        Node node = nodes.getFirst();
        node.give(NEW, "");
        settle();
        assertThat(node.rotation.warning()).contains("a cannot load its changed CLUSTER_SECRET", "secret.previous");

        node.give("", "");
        settle();
        assertThat(node.rotation.warning()).endsWith("secret is empty");

        node.give(OLD, "");
        settle();
        assertThat(node.rotation.warning()).isEmpty();
    }

    @Test
    void enginesWithAKeyFileHoldUpTheSwitchAndTheConfirmation() throws IOException {
        nodes.forEach(Node::startEngine);
        giveAll(NEW, OLD);
        settle();
        assertThat(stages()).containsOnly(Stage.INTRODUCED);
        assertThat(nodes.getLast().rotation.warning()).endsWith("c needs a restart to load the new secret");

        nodes.forEach(Node::startEngine);
        settle();
        assertThat(stages()).containsOnly(Stage.RETIRED);
        assertThat(nodes.getLast().rotation.warning()).endsWith("c needs a restart to forget the previous secret");

        nodes.forEach(Node::startEngine);
        settle();
        assertThat(events).containsExactly(ENCRYPTED, COMPLETE);
    }

    @Test
    void threeRoundsOfRestartsWorkEvenIfANodeIsDown() throws IOException {
        giveAll(OLD, NEW);
        restartAll();
        assertThat(stages()).containsOnly(Stage.SPARE);
        assertThat(events).isEmpty();

        nodes.getLast().stop();
        for (Node node : running()) {
            node.give(NEW, OLD);
            node.restart();
            settle();
        }
        assertThat(events).containsExactly(ENCRYPTED);

        giveAll(NEW, "");
        restartAll();
        assertThat(stages()).containsOnly(Stage.SINGLE);
    }

    @Test
    void newNodeJoinsARotationThatHasFinished() throws IOException {
        giveAll(NEW, OLD);
        settle();
        nodes.add(new Node("d", NEW, OLD));
        settle();
        assertThat(stages()).containsOnly(Stage.COMPLETE);
    }

    @Test
    void valueStaysReadableInAnyOrderOfStepsAndRestarts() throws IOException {
        Random random = new Random(Seed.of(101));
        for (int rotation = 1; rotation <= 5; rotation++) {
            String previous = Files.readString(nodes.getFirst().secretFile);
            String next = "key:" + String.valueOf(rotation).repeat(64);
            for (int step = 0; step < 80; step++) {
                Node node = nodes.get(random.nextInt(nodes.size()));
                switch (random.nextInt(12)) {
                    case 0 -> node.stop();
                    case 1, 2 -> node.restart();
                    case 3, 4 -> node.give(next, previous);
                    default -> running().stream().filter(node::equals).forEach(up -> up.rotation.poll());
                }
                running().stream().filter(node::equals).forEach(Node::write);
                assertReadable();
            }
            giveAll(next, previous);
            restartAll();
            assertThat(stages()).containsOnly(Stage.COMPLETE);
        }
    }

    @Test
    @ExtendWith(GoldenFiles.class)
    void documentOfAnEarlierBuildOpens() throws IOException {
        Path golden = GoldenFiles.copy("node", Files.createDirectory(directory.resolve("golden")));
        NodeTrust trust = NodeTrust.open(nodes.getFirst().config(), new FileStateStore(golden));
        assertThat(trust.state()).isEqualTo(nodes.getFirst().trust.state());
    }

    /** A node whose peers are the other nodes of the test. The first one leads. */
    private final class Node implements SecretRotation.Cluster {
        final String name;
        final Path secretFile;
        NodeTrust trust;
        SecretRotation rotation;
        boolean up = true;

        Node(String name, String secret, String previous) throws IOException {
            this.name = name;
            this.secretFile = Files.createDirectory(directory.resolve(name)).resolve("secret");
            give(secret, previous);
            trust = open();
            rotation = new SecretRotation(name, trust, this);
        }

        NodeConfig config() {
            Map<String, String> settings = Map.of(
                    "DB_INIT_PASS",
                    "secret",
                    "CLUSTER_SIZE",
                    "1",
                    "DATA_DIR",
                    directory.resolve(name).toString(),
                    "CLUSTER_SECRET_FILE",
                    secretFile.toString());
            return NodeConfig.read(settings, Map.of());
        }

        private NodeTrust open() throws IOException {
            return NodeTrust.open(config(), new FileStateStore(directory.resolve(name)));
        }

        void give(String secret, String previous) throws IOException {
            Path previousFile = secretFile.resolveSibling("secret.previous");
            Files.deleteIfExists(previousFile);
            if (!previous.isEmpty()) {
                Files.writeString(previousFile, previous);
            }
            Files.writeString(secretFile, secret);
        }

        void stop() {
            up = false;
            rotation.close();
        }

        void restart() throws IOException {
            stop();
            trust = open();
            rotation = new SecretRotation(name, trust, this);
            up = true;
        }

        void startEngine() {
            trust.peerKeysForEngine();
        }

        Optional<byte[]> read(byte[] value) {
            return trust.sealer(Purpose.SECRET_STORE).decrypt(value, "test");
        }

        void write() {
            stored = trust.sealer(Purpose.SECRET_STORE).encrypt(new byte[] {1}, "test");
        }

        @Override
        public Optional<RotationView> view(SecretState own) {
            Map<String, SecretState> reachable = new HashMap<>();
            running().forEach(node -> reachable.put(node.name, node.trust.state()));
            List<String> unreachable = nodes.stream()
                    .filter(node -> !node.up)
                    .map(node -> node.name)
                    .toList();
            return Optional.of(new RotationView(own, reachable, unreachable));
        }

        @Override
        public boolean isLeader() {
            return hasLeader && equals(nodes.getFirst());
        }

        @Override
        public void reencrypt() {
            if (!hasLeader) {
                throw new IllegalStateException("no leader");
            }
            write();
        }

        @Override
        public void announce(String text, String detail) {
            events.add(text);
        }
    }
}
