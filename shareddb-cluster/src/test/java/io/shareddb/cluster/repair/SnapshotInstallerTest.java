package io.shareddb.cluster.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.cluster.role.ToyFamily;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.RelayEngine;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.snapshot.FileSnapshots;
import io.shareddb.engine.snapshot.PhysicalReplica;
import io.shareddb.engine.snapshot.SnapshotFormatException;
import io.shareddb.engine.snapshot.SnapshotLoader;
import io.shareddb.engine.snapshot.SnapshotProgress;
import io.shareddb.engine.snapshot.SnapshotSource;
import io.shareddb.log.NodeId;
import io.shareddb.log.position.EnginePosition;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class SnapshotInstallerTest {
    private static PeerStatus peer(String id, NodeState state, double lag, boolean reachable) {
        Member member = new Member(new NodeId(id), id, "127.0.0.1", 3307, 7071, 8008);
        NodeStatus status = new NodeStatus(state, "", 1, null, false, true, 9, 9, lag, 1, null, null, null);
        return new PeerStatus(member, reachable, status, Duration.ZERO, "");
    }

    @Test
    void followersWithLeastLagArePreferredToLeader() {
        List<PeerStatus> peers = List.of(
                peer("leader", NodeState.LEADING, 0, true),
                peer("late", NodeState.FOLLOWING, 9, true),
                peer("close", NodeState.FOLLOWING, 0.1, true),
                peer("gone", NodeState.FOLLOWING, 0, false),
                peer("rebuilt", NodeState.RESEEDING, 0, true));
        assertThat(DonorSelector.candidates(peers, 9).stream().map(Member::name))
                .containsExactly("close", "late", "leader");
    }

    @Test
    void donorBehindStartOfLocalLogIsSkipped() {
        PeerStatus behind = peer("behind", NodeState.FOLLOWING, 2, true); // This peer has applied seq 9.
        assertThat(DonorSelector.candidates(List.of(behind), 9)).hasSize(1);
        assertThat(DonorSelector.candidates(List.of(behind), 10)).isEmpty();
    }

    @Test
    void nextDonorIsTriedWhenTransferFails() throws Exception {
        List<PeerStatus> peers = List.of(
                peer("refuses", NodeState.FOLLOWING, 0, true),
                peer("dies", NodeState.FOLLOWING, 1, true),
                peer("leader", NodeState.LEADING, 0, true));
        SnapshotInstaller installer = new SnapshotInstaller(() -> peers, () -> 0, (donor, format) -> {
            if (donor.name().equals("refuses")) {
                throw new IOException("the donor has no snapshot");
            }
            return new ByteArrayInputStream(donor.name().getBytes(StandardCharsets.UTF_8));
        });
        List<String> loaded = new ArrayList<>();
        SnapshotLoader loader = (in, progress) -> {
            String from = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            progress.accept(new SnapshotProgress("shop.t", 40, 4, 400));
            loaded.add(from + " " + installer.percent().orElseThrow());
            if (from.equals("dies")) {
                throw new SnapshotFormatException("the snapshot is truncated");
            }
            return new ToyFamily().parsePosition("0-1-9");
        };
        AtomicInteger wipeCount = new AtomicInteger();
        EnginePosition position = installer.load(
                rowsOnlyTarget(() -> {
                    wipeCount.incrementAndGet();
                    return new LoadOnlyEngine(loader);
                }),
                0,
                line -> {});
        assertThat(position.text()).isEqualTo("0-1-9");
        assertThat(loaded).containsExactly("dies 40.0", "leader 40.0");
        assertThat(wipeCount).hasValue(2);
        assertThat(installer.percent()).isEmpty();
    }

    /** Returns a target whose files cannot be replaced. */
    private static SnapshotInstaller.Target rowsOnlyTarget(Supplier<RelayEngine> engineSupplier) {
        return new SnapshotInstaller.Target() {
            @Override
            public RelayEngine prepareForRows() {
                return engineSupplier.get();
            }

            @Override
            public Optional<FileSnapshots> fileReceiver() {
                return Optional.empty();
            }

            @Override
            public void replaceFiles() {
                throw new AssertionError("there are no files");
            }
        };
    }

    /** A target that accepts files from only one donor and records all actions. */
    private static class RecordingTarget implements FileSnapshots, SnapshotInstaller.Target {
        private final List<String> actions = new ArrayList<>();
        private final String compatibleDonor;

        RecordingTarget(String compatibleDonor) {
            this.compatibleDonor = compatibleDonor;
        }

        @Override
        public SnapshotSource source() {
            throw new AssertionError("no row snapshot was expected");
        }

        @Override
        public EnginePosition receive(InputStream in, Consumer<SnapshotProgress> progress) throws IOException {
            String from = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            actions.add("received from " + from);
            if (!from.equals(compatibleDonor)) {
                throw new EngineException("files are of another version");
            }
            return new ToyFamily().parsePosition("0-1-9");
        }

        @Override
        public void install() {
            actions.add("installed");
        }

        @Override
        public RelayEngine prepareForRows() {
            return new LoadOnlyEngine((in, progress) -> {
                actions.add("rows from " + new String(in.readAllBytes(), StandardCharsets.UTF_8));
                return new ToyFamily().parsePosition("0-1-9");
            });
        }

        @Override
        public Optional<FileSnapshots> fileReceiver() {
            return Optional.of(this);
        }

        @Override
        public void replaceFiles() {
            install();
        }
    }

    private static SnapshotInstaller installerReceivingDonorNames(List<PeerStatus> peers) {
        return new SnapshotInstaller(
                () -> peers,
                () -> 0,
                (donor, format) -> new ByteArrayInputStream(donor.name().getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void filesOfTheLeaderArePreferredToRows() throws Exception {
        List<PeerStatus> peers =
                List.of(peer("first", NodeState.FOLLOWING, 0, true), peer("second", NodeState.LEADING, 0, true));
        RecordingTarget target = new RecordingTarget("second");
        assertThat(installerReceivingDonorNames(peers)
                        .load(target, 0, line -> {})
                        .text())
                .isEqualTo("0-1-9");
        assertThat(target.actions).containsExactly("received from first", "received from second", "installed");
    }

    @Test
    void fallsBackToRowsWithoutCompatibleFiles() throws Exception {
        List<PeerStatus> peers = List.of(peer("first", NodeState.FOLLOWING, 0, true));
        RecordingTarget target = new RecordingTarget("nobody");
        assertThat(installerReceivingDonorNames(peers)
                        .load(target, 0, line -> {})
                        .text())
                .isEqualTo("0-1-9");
        assertThat(target.actions).containsExactly("received from first", "rows from first");
    }

    @Test
    void localEngineFailureIsNotRetriedWithOtherDonors() {
        SnapshotInstaller installer = new SnapshotInstaller(
                () -> List.of(
                        peer("first", NodeState.FOLLOWING, 0, true), peer("second", NodeState.FOLLOWING, 1, true)),
                () -> 0,
                (donor, format) -> new ByteArrayInputStream(new byte[0]));
        AtomicInteger loadCount = new AtomicInteger();
        SnapshotLoader loader = (in, progress) -> {
            loadCount.incrementAndGet();
            throw new EngineException("the disk is full");
        };
        assertThatThrownBy(() -> installer.load(rowsOnlyTarget(() -> new LoadOnlyEngine(loader)), 0, line -> {}))
                .isInstanceOf(ReseedException.class)
                .hasMessageContaining("first")
                .hasMessageContaining("the disk is full");
        assertThat(loadCount).hasValue(1);
    }

    @Test
    void cancelledInstallerLeavesTheDataUntouched() {
        SnapshotInstaller installer =
                installerReceivingDonorNames(List.of(peer("first", NodeState.FOLLOWING, 0, true)));
        RecordingTarget target = new RecordingTarget("first");

        installer.cancel();

        assertThatThrownBy(() -> installer.load(target, 0, line -> {})).hasMessageContaining("aborted");
        assertThat(target.actions).isEmpty();
    }

    @Test
    void physicalReplicaKeepsItsDataIfNoDonorProvidesFiles() {
        SnapshotInstaller installer = installerReceivingDonorNames(
                List.of(peer("first", NodeState.FOLLOWING, 0, true), peer("leader", NodeState.LEADING, 0, true)));
        RecordingTarget target = new PhysicalTarget();

        assertThatThrownBy(() -> installer.load(target, 0, line -> {})).isInstanceOf(ReseedException.class);

        assertThat(target.actions).containsExactly("received from first", "received from leader");
    }

    private static final class PhysicalTarget extends RecordingTarget implements PhysicalReplica {
        PhysicalTarget() {
            super("none");
        }

        @Override
        public boolean isImage(long seq) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void stageImage(long seq) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean canRewind(EnginePosition position) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void stageRewound(PhysicalReplica.Tunnel leader) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Path tunnelTarget() {
            throw new UnsupportedOperationException();
        }
    }
}
