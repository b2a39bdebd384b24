package io.shareddb.proxy.mysql.execution;

import io.netty.channel.EventLoop;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.transport.MemberAddress;
import io.shareddb.proxy.Topology;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.client.OneShotQueries;
import io.shareddb.proxy.mysql.client.Session;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the answer to a command until the other nodes know of its effects on new sessions, because the client's next
 * login may reach any of them. These effects are account changes, and global variables that stored or dynamic code has
 * set. Event loop only.
 */
final class ChangeNotice {
    private static final Logger log = LoggerFactory.getLogger(ChangeNotice.class);

    /** A node that takes longer learns of the change through the log. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Session session;
    private final OneShotQueries queries;
    private long seqBeforeCommand;
    private boolean maySetGlobals;

    ChangeNotice(Session session, OneShotQueries queries) {
        this.session = session;
        this.queries = queries;
    }

    void onSending(ResponseListener response) {
        maySetGlobals = response.backend().route().local()
                && response.backend().route().role() == ConnectionRole.WRITER
                && session.state().programs().maySetGlobals();
        seqBeforeCommand = session.clusterAccess().accountsSeq();
    }

    /** Runs {@code done} at once, unless the command may have had such an effect. It may have failed afterwards. */
    void send(ResponseListener response, Runnable done) {
        if (!maySetGlobals) {
            sendAccounts(response, done);
            return;
        }
        session.engine().onGlobalsChanged();
        EventLoop loop = session.channel().eventLoop();
        var _ = session.cluster()
                .replicateVariables()
                .thenComposeAsync(recorded -> queries.broadcastVariables(session), loop)
                .whenCompleteAsync(
                        (answers, failure) -> {
                            if (failure != null) {
                                log.debug("global variables are not yet stored: {}", FailureText.of(failure));
                            }
                            sendAccounts(response, done);
                        },
                        loop);
    }

    private void sendAccounts(ResponseListener response, Runnable done) {
        long seq = session.clusterAccess().accountsSeq();
        Topology cluster = session.cluster();
        if (seq == seqBeforeCommand
                || !response.request().statement().mayCommitRepeatedly()
                || !cluster.role().writable()) {
            done.run();
            return;
        }
        List<MemberAddress> reachable = cluster.otherAddresses().stream()
                .filter(address -> cluster.isReachable(address.node()))
                .toList();
        var _ = queries.broadcast(session, reachable, "SHOW SHAREDDB COMMIT " + seq, TIMEOUT)
                .thenRun(done);
    }
}
