package io.shareddb.node.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.member.FileStateStore;
import io.shareddb.testing.GoldenFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

class SecretRotationTest implements SecretRotation.Cluster {
    private final List<String> steps = new ArrayList<>();
    private List<String> peers = List.of();

    @TempDir
    Path directory;

    @Test
    @ExtendWith(GoldenFiles.class)
    void fingerprintOfAnEarlierBuildIsInEffect() throws IOException {
        directory = GoldenFiles.copy("node", directory);
        peers = List.of("abc", "abc");

        try (SecretRotation rotation = rotation("abc")) {
            rotation.poll();
        }

        assertThat(steps).containsExactly("reencrypt");
    }

    @Test
    void eventIsPublishedOnceWhenAllNodesUseTheNewSecret() {
        try (SecretRotation before = rotation("old")) {
            before.start(false);
        }
        try (SecretRotation firstRound = rotation("old")) {
            peers = List.of("old", "old");
            firstRound.poll();
            assertThat(steps).doesNotContain("announce");
        }
        steps.clear();
        try (SecretRotation secondRound = rotation("new")) {
            peers = List.of("new", "old");
            secondRound.poll();
            assertThat(steps).isEmpty();
            peers = List.of("new", "new");
            secondRound.poll();
            secondRound.poll();
            assertThat(steps).containsExactly("reencrypt", "announce", "reencrypt");
        }
    }

    private SecretRotation rotation(String fingerprint) {
        return new SecretRotation(fingerprint, new FileStateStore(directory), this);
    }

    @Override
    public boolean isLeader() {
        return true;
    }

    @Override
    public List<String> peerFingerprints() {
        return peers;
    }

    @Override
    public void reencrypt() {
        steps.add("reencrypt");
    }

    @Override
    public void announce() {
        steps.add("announce");
    }
}
