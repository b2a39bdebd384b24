package io.shareddb.cluster.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.bootstrap.Bootstrap.BootstrapEngine;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.peer.OperationClient;
import io.shareddb.cluster.peer.OperationClient.JoinRequest;
import io.shareddb.cluster.peer.OperationClient.JoinResult;
import io.shareddb.cluster.peer.OperationService.DrainRequest;
import io.shareddb.cluster.peer.OperationService.RemoveRequest;
import io.shareddb.cluster.peer.OperationService.TransferRequest;
import io.shareddb.cluster.peer.OperationService.TransferResult;
import io.shareddb.cluster.peer.PeerClient;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.engine.EngineContent;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.EngineProbeResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class OneNodeTest {
    @TempDir
    Path directory;

    private Membership form() throws InterruptedException {
        NoPeers noPeers = new NoPeers();
        return OneNode.form(directory, noPeers, noPeers, new EmptyEngine(), reason -> {});
    }

    @Test
    @Timeout(30)
    void formedClusterIsLoadedFromDisk() throws InterruptedException {
        Membership formed = form();

        assertThat(formed.clusterName()).isEqualTo("shop");
        assertThat(formed.members()).extracting(Member::name).containsExactly("node1");
        assertThat(form()).isEqualTo(formed);
    }

    @Test
    void readmeQuotesTheExample() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/shareddb/cluster/examples/OneNode.java"));
        Matcher quotes =
                Pattern.compile("```java\n(.*?)```", Pattern.DOTALL).matcher(Files.readString(Path.of("README.md")));
        int count = 0;
        for (; quotes.find(); count++) {
            assertThat(collapseWhitespace(source)).contains(collapseWhitespace(quotes.group(1)));
        }
        assertThat(count).isPositive();
    }

    private static String collapseWhitespace(String text) {
        return text.replaceAll("\\s+", " ").trim();
    }

    /** The engine of a new node. */
    private static final class EmptyEngine implements BootstrapEngine {
        @Override
        public Optional<EngineProbeResult> probeResult() {
            return Optional.of(new EngineProbeResult(EngineKind.of("MariaDB", "11.4.5"), EngineContent.EMPTY, null));
        }

        @Override
        public void startComparison() {
            throw new AssertionError("there is no other engine");
        }
    }

    /** Fails every request, because a single-node cluster has no peers. */
    private static final class NoPeers implements PeerClient, OperationClient {
        private static AssertionError unexpectedRequest() {
            return new AssertionError("there is no other node");
        }

        @Override
        public CompletionStage<PeerReport> fetchReport(PeerAddress address) {
            throw unexpectedRequest();
        }

        @Override
        public CompletionStage<Membership> propose(PeerAddress address, Membership plan) {
            throw unexpectedRequest();
        }

        @Override
        public CompletionStage<Member> announce(PeerAddress address, Member own) {
            throw unexpectedRequest();
        }

        @Override
        public CompletionStage<TransferResult> transfer(PeerAddress leader, TransferRequest request) {
            throw unexpectedRequest();
        }

        @Override
        public CompletionStage<DrainRequest> drain(PeerAddress address, DrainRequest request) {
            throw unexpectedRequest();
        }

        @Override
        public CompletionStage<RemoveRequest> remove(PeerAddress leader, RemoveRequest request) {
            throw unexpectedRequest();
        }

        @Override
        public CompletionStage<JoinResult> join(PeerAddress address, JoinRequest request) {
            throw unexpectedRequest();
        }
    }
}
