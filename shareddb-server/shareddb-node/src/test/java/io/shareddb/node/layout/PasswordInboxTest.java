package io.shareddb.node.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.api.peer.ClusterService.PasswordRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PasswordInboxTest {
    private static final PasswordRequest REQUEST = new PasswordRequest("root", "new");

    private final NodeLayout layout;
    private final PasswordInbox inbox;

    PasswordInboxTest(@TempDir Path directory) throws IOException {
        layout = new NodeLayout(directory);
        inbox = new PasswordInbox(layout);
        Files.createFile(layout.operatorPid());
        inbox.submit(REQUEST);
    }

    @Test
    void consumedRequestCannotBeWithdrawn() throws IOException {
        assertThat(inbox.pollRequest()).contains(REQUEST);
        assertThat(inbox.withdraw()).isFalse();
    }

    @Test
    void withdrawnRequestIsNotConsumed() throws IOException {
        assertThat(inbox.withdraw()).isTrue();
        assertThat(inbox.pollRequest()).isEmpty();
    }

    @Test
    void requestOfAnotherUserIsDiscarded() throws IOException {
        Path pid = layout.operatorPid();
        if (Files.getAttribute(pid, "unix:uid").equals(0)) {
            Files.setAttribute(pid, "unix:uid", 1);
        } else { // Only root can change an owner, so the link borrows the owner of the root directory.
            Files.delete(pid);
            Files.createSymbolicLink(pid, Path.of("/"));
        }

        assertThatThrownBy(inbox::pollRequest).hasMessageContaining("is not owned by the node's user");
        assertThat(layout.passwordRequest()).doesNotExist();
    }
}
