package io.shareddb.proxy.mysql.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.Credentials;
import io.shareddb.proxy.core.ApiLogin;
import io.shareddb.testing.Tags;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the initial load against a server that is too busy to answer. The test waits for one login timeout. */
@Tag(Tags.CI)
class MySqlInitialLoaderIT {
    /** An ERR packet with its header, the number 1045 and the message "denied". */
    private static final byte[] REFUSAL = "\17\0\0\0\377\25\4#28000denied".getBytes(StandardCharsets.ISO_8859_1);

    @Test
    void loginIsRetriedAfterATimeoutButNotAfterARefusal(@TempDir Path spool) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            FutureTask<Boolean> serving = new FutureTask<>(() -> {
                try (Socket ignored = server.accept();
                        Socket refused = server.accept()) {
                    refused.getOutputStream().write(REFUSAL);
                    return ignored.getInputStream().read() < 0;
                }
            });
            new Thread(serving).start();
            var loader =
                    new MySqlInitialLoader((InetSocketAddress) server.getLocalSocketAddress(), new ApiLogin("key"));

            assertThatThrownBy(() -> loader.load(new Credentials("app", "secret"), Optional.empty(), List.of(), spool))
                    .hasMessageContaining("denied");
            assertThat(serving.get()).as("the first connection is closed").isTrue();
        }
    }
}
