package io.shareddb.proxy.mysql.execution;

import io.shareddb.log.transport.MemberAddress;
import io.shareddb.proxy.Topology;
import io.shareddb.proxy.mysql.client.OneShotQueries;
import io.shareddb.proxy.mysql.client.Session;
import java.time.Duration;
import java.util.List;

/**
 * Delays the answer to an account statement until the other nodes know of it. They keep accounts and backends until
 * then, and the client's next login may reach any of them. Event loop only.
 */
final class AccountChangeNotice {
    /** A node that takes longer learns of the change through the log. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Session session;
    private final OneShotQueries queries;
    private long seqBeforeCommand;

    AccountChangeNotice(Session session, OneShotQueries queries) {
        this.session = session;
        this.queries = queries;
    }

    void onSending() {
        seqBeforeCommand = session.clusterAccess().accountsSeq();
    }

    /** Runs {@code done} at once, unless the history shows an account change that the command may have made. */
    void send(ResponseListener response, Runnable done) {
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
        var unused = queries.broadcast(session, reachable, "SHOW SHAREDDB COMMIT " + seq, TIMEOUT)
                .thenRun(done);
    }
}
