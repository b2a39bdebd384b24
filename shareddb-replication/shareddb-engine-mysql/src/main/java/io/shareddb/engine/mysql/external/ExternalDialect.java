package io.shareddb.engine.mysql.external;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineProgress;
import io.shareddb.engine.mysql.admin.AdminSession;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import java.util.List;

/** The product-specific steps of taking an external engine. Implementations are stateless. */
public interface ExternalDialect {
    /** Whether {@code version}, as {@code SELECT VERSION()} gives it, is of this kind. */
    boolean speaks(String version);

    MySqlFlavor family();

    /** Returns the engine's position in the history of its cluster. */
    EngineProgress progress(AdminSession session);

    /** Runs {@code write} in any role, also on a read-only follower. The session must not write to the binlog. */
    void writeLocally(AdminSession session, Runnable write);

    /** Returns the problems that the operator cannot solve while the engine runs. Changes nothing. */
    List<EngineProblem> problems(AdminSession session);

    /**
     * Ends clients' sessions and those of operators, lets commits go that wait for an acknowledgement, and makes the
     * engine read-only. What was let go and is not in the history is found by its id later.
     */
    void release(AdminSession session);

    /** Allows the statements that follow to change the engine's own tables; {@link #release} came before. */
    void beginSetup(AdminSession session);

    /** Settings that a managed engine is started with. */
    void set(AdminSession session);

    /** Forgets transactions of before the engine was taken: its position is that of an engine without data. */
    void forgetHistory(AdminSession session);

    /**
     * Gives an engine that keeps its data a position that no engine without them has, so that it and its copies alone
     * count as being at the beginning of the history. After {@link #forgetHistory}.
     *
     * @param cluster the cluster's id
     */
    void beginHistory(AdminSession session, String cluster);

    /**
     * Makes the operator's account anew, with all privileges.
     *
     * @param hosts from where it logs in, as the engine sees it
     */
    void makeOperator(AdminSession session, Credentials operator, List<String> hosts);

    /**
     * The same while the engine is in use, on a connection that was logged in when the account was lost. Nothing of it
     * is replicated.
     *
     * @param hosts as for {@link #makeOperator}
     */
    void restoreOperator(AdminSession session, Credentials operator, List<String> hosts);

    /** Undoes {@link #beginSetup}. */
    void endSetup(AdminSession session);
}
