package io.shareddb.node.layout;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.shareddb.api.admin.access.BrowserSessions;
import io.shareddb.api.admin.audit.AuditEntry;
import io.shareddb.api.admin.backup.archive.KnownTarget;
import io.shareddb.api.admin.check.CheckParticipant;
import io.shareddb.api.admin.check.CheckReport;
import io.shareddb.api.admin.cluster.NodeDetails;
import io.shareddb.api.admin.monitor.NodeReport;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.settings.ChangedSettings;
import io.shareddb.api.admin.settings.EngineSettingsSync;
import io.shareddb.api.peer.ClusterService;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.cluster.member.ClusterSecret;
import io.shareddb.cluster.member.FileStateStore;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.RecoveryPlan;
import io.shareddb.cluster.member.RestartPlan;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.OperationClient;
import io.shareddb.cluster.peer.OperationService;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.cluster.recovery.ReplicaPromotion;
import io.shareddb.cluster.role.reconcile.PersistentRoleState;
import io.shareddb.cluster.role.reconcile.ReplicaCopy;
import io.shareddb.cluster.role.reconcile.UnconfirmedTables;
import io.shareddb.cluster.secret.SecretState;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.history.outcome.WriteFence;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.log.NodeId;
import io.shareddb.testing.GoldenFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pins a node's state, the JSON that nodes exchange or replicate, and the keys that they derive. A record may gain a
 * nullable field, because readers ignore unknown fields.
 */
@ExtendWith(GoldenFiles.class)
class GoldenNodeTest {
    private static final ObjectMapper JSON = ClusterJson.mapper();

    /** The records of the state store by document name. */
    private static final Map<String, Class<?>> DOCUMENTS = Map.ofEntries(
            Map.entry("archive", KnownTarget.class),
            Map.entry("check", CheckReport.class),
            Map.entry("cluster", type("cluster.member.LocalNode$ClusterDocument")),
            Map.entry("differing", UnconfirmedTables.Differing.class),
            Map.entry("engine-settings", type("api.admin.settings.EngineSettingsStore$Document")),
            Map.entry("members", type("cluster.member.MemberDirectory$Document")),
            Map.entry("node", type("cluster.member.LocalNode$NodeDocument")),
            Map.entry("promoted", type("cluster.recovery.ReplicaPromotion$Document")),
            Map.entry("recovery", RecoveryPlan.class),
            Map.entry("replica", ReplicaCopy.class),
            Map.entry("restart", RestartPlan.class),
            Map.entry("role", type("cluster.role.reconcile.PersistentRoleState$Document")),
            Map.entry("settings", ChangedSettings.class),
            Map.entry("unchecked", type("api.admin.check.PendingDdlChecks$SavedState")),
            Map.entry("unconfirmed", UnconfirmedTables.Pending.class));

    /** The messages and the replicated values, whose labels are their simple names. An array pins several variants. */
    private static final List<Class<?>> MESSAGES = List.of(
            PeerReport.class,
            Membership.class,
            Member.class,
            RecoveryPlan.class,
            ReplicaPromotion.Candidate.class,
            OperationService.TransferRequest.class,
            OperationService.TransferResult.class,
            OperationService.DrainRequest.class,
            OperationService.RemoveRequest.class,
            OperationClient.JoinRequest.class,
            OperationClient.JoinResult.class,
            ClusterService.AccountQuery.class,
            ClusterService.AccountResponse.class,
            ClusterService.PasswordRequest.class,
            ClusterService.PasswordResult.class,
            WriteFence.class,
            ForwardedRequest.class,
            ForwardedResponse.class,
            Problem.class,
            NodeReport.class,
            NodeDetails.class,
            EngineSettingsSync.Offer.class,
            CheckParticipant.Call[].class,
            AuditEntry.class,
            BrowserSessions.BrowserSession.class,
            type("api.http.auth.IdempotencyKeys$Attempt"),
            SecretState.class,
            SecretState.Stage[].class,
            NodeKind[].class,
            NodeState[].class,
            NodeStatus.Condition[].class,
            NodeStatus.DiskLevel[].class,
            Scope[].class);

    @Test
    void nodeReadsItsDirectory(@TempDir Path directory) throws IOException {
        NodeLayout layout = new NodeLayout(GoldenFiles.copy("node", directory));
        StateStore store = new FileStateStore(layout.directory());
        NodeId id = new NodeId("n1");

        assertThat(FormatFile.read(layout)).map(EngineProvider::name).contains("mysql");
        assertThat(LocalNode.open(store, "node1").id()).isEqualTo(id);
        assertThat(LocalNode.open(store, "node1").formedCluster())
                .map(Membership::clusterName)
                .contains("clusterName");
        assertThat(MemberDirectory.load(store).orElseThrow())
                .extracting(Member::id)
                .containsExactly(id);
        assertThat(RecoveryPlan.read(store)).map(RecoveryPlan::voters).contains(List.of(id));
        assertThat(ReplicaCopy.read(store)).contains(new ReplicaCopy(true));
        assertThat(ReplicaPromotion.resolveKind(store, NodeKind.REPLICA)).isEqualTo(NodeKind.FULL);
        assertThat(new PersistentRoleState(store).reseedReason()).isEqualTo("reseed");
        assertThat(new UnconfirmedTables(store, () -> {}).pending().tables()).containsExactly("tables");
        assertThat(new UnconfirmedTables(store, () -> {}).differs()).isTrue();
        assertThat(KnownTarget.read(store)).contains("name");
    }

    @Test
    void documentsKeepTheirFields(@TempDir Path directory) throws IOException {
        StateStore store = new FileStateStore(GoldenFiles.copy("node", directory));

        for (Map.Entry<String, Class<?>> document : DOCUMENTS.entrySet()) {
            assertRoundTrip(JSON.readTree(store.read(document.getKey()).orElseThrow()), document.getValue());
        }
    }

    @Test
    void messagesKeepTheirFields() throws IOException {
        JsonNode golden = JSON.readTree(GoldenFiles.read("messages.json"));

        assertThat(golden).hasSameSizeAs(MESSAGES);
        for (Class<?> type : MESSAGES) {
            assertRoundTrip(golden.required(type.getSimpleName()), type);
        }
    }

    @Test
    void keysAreDerivedAsBefore() throws IOException {
        ClusterSecret password = new ClusterSecret("a password", "shop");
        Map<String, byte[]> keys = new HashMap<>();
        for (ClusterSecret.Purpose purpose : ClusterSecret.Purpose.values()) {
            keys.put(purpose.name(), password.key(purpose));
        }
        keys.put(
                "generated", new ClusterSecret("key:" + "0".repeat(64), "shop").key(ClusterSecret.Purpose.FINGERPRINT));

        GoldenFiles.assertHex("derived-keys.hex", keys);
    }

    /** Every golden field has a value, so a field that the record no longer reads or writes makes a difference. */
    private static void assertRoundTrip(JsonNode golden, Class<?> type) throws IOException {
        JsonNode written = JSON.readTree(JSON.writeValueAsString(JSON.treeToValue(golden, type)));
        removeNulls(written);
        assertThat(written).as(type.getName()).isEqualTo(golden);
    }

    private static void removeNulls(JsonNode node) {
        for (Iterator<JsonNode> children = node.elements(); children.hasNext(); ) {
            JsonNode child = children.next();
            if (child.isNull()) {
                children.remove();
            }
            removeNulls(child);
        }
    }

    /** Finds a record that is not public. */
    private static Class<?> type(String name) {
        try {
            return Class.forName("io.shareddb." + name);
        } catch (ClassNotFoundException e) {
            throw new IllegalArgumentException("the record " + name + " has moved; update its name in this test", e);
        }
    }
}
