package io.shareddb.server.proxy;

import io.shareddb.proxy.config.ProxyConfig;
import java.nio.file.Path;
import java.util.List;

/** The proxies of a leader and a follower, each with its own engine. Nothing is replicated between the engines. */
final class TwoNodes implements AutoCloseable {
    final ProxyEngine leaderEngine;
    final ProxyEngine followerEngine;
    final TestProxy leader;
    final TestProxy follower;

    private TwoNodes(ProxyEngine leaderEngine, ProxyEngine followerEngine, TestProxy leader, TestProxy follower) {
        this.leaderEngine = leaderEngine;
        this.followerEngine = followerEngine;
        this.leader = leader;
        this.follower = follower;
    }

    static TwoNodes start(Path directory, ProxyConfig config) throws Exception {
        ProxyEngine leaderEngine = ProxyEngine.started(directory.resolve("leader"));
        ProxyEngine followerEngine = ProxyEngine.started(directory.resolve("follower"));
        TestProxy leader = TestProxy.startLeader(leaderEngine, config);
        TestProxy follower = TestProxy.startFollower(leader, followerEngine, config);
        return new TwoNodes(leaderEngine, followerEngine, leader, follower);
    }

    /** Returns both proxies, the leader's first. */
    List<TestProxy> proxies() {
        return List.of(leader, follower);
    }

    /** Executes {@code statements} on both engines, as the operator, so that both have the same tables. */
    void executeOnBothEngines(String... statements) throws Exception {
        for (ProxyEngine engine : List.of(leaderEngine, followerEngine)) {
            engine.execute(statements);
        }
    }

    @Override
    public void close() {
        follower.close();
        leader.close();
        leaderEngine.close();
        followerEngine.close();
    }
}
