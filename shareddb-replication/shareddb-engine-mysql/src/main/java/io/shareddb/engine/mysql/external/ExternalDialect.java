package io.shareddb.engine.mysql.external;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineProgress;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import java.util.List;

/** The flavor-specific steps of claiming an external engine. Implementations are stateless. */
public interface ExternalDialect {
    /** Returns whether {@code version}, the result of {@code SELECT VERSION()}, belongs to this flavor. */
    boolean supports(String version);

    MySqlFlavor flavor();

    /** Returns whether the engine starts with the values of {@code SET PERSIST}. */
    boolean persistsVariables();

    /** Returns the engine's position in the history of its cluster. */
    EngineProgress progress(AdminSession session);

    /** Runs {@code write} in any role, also on a read-only follower. The session must not write to the binlog. */
    void writeLocally(AdminSession session, Runnable write);

    /** Returns the problems that the operator cannot solve while the engine runs. Changes nothing. */
    List<EngineProblem> problems(AdminSession session);

    /**
     * Terminates the sessions of clients and operators, releases the commits that wait for an acknowledgement, and
     * makes the engine read-only. A released commit that is not in the history is detected later by its GTID.
     */
    void fence(AdminSession session);

    /**
     * Allows the following statements to change the engine's system tables. Call this method after {@link #fence}.
     */
    void beginSetup(AdminSession session);

    /** Applies the settings with which a managed engine is started. */
    void applySettings(AdminSession session);

    /**
     * Erases the record of transactions from before the engine was claimed, so that its position equals that of an
     * empty engine.
     */
    void resetHistory(AdminSession session);

    /**
     * Gives an engine that keeps its data a position that no engine without this data has. Only this engine and its
     * snapshots then count as being at the start of the history. Call this method after {@link #resetHistory}.
     *
     * @param cluster the id of the cluster
     */
    void beginHistory(AdminSession session, String cluster);

    /**
     * Recreates the operator's account with all privileges.
     *
     * @param hosts the hosts from which the operator logs in, as the engine sees them
     */
    void createOperatorAccount(AdminSession session, Credentials operator, List<String> hosts);

    /**
     * Recreates the operator's account while the engine is in use, on a connection that logged in before the account
     * was lost. The change is not replicated.
     *
     * @param hosts as for {@link #createOperatorAccount}
     */
    void restoreOperatorAccount(AdminSession session, Credentials operator, List<String> hosts);

    /** Reverses {@link #beginSetup}. */
    void endSetup(AdminSession session);
}
