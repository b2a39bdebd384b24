package io.shareddb.engine.settings;

import java.util.Map;
import java.util.Optional;

/** The cluster's side of a change that a client makes with the engine's own statement or command. Thread-safe. */
public interface ClusterSettings {

    /** Returns the stored values that apply to this node. Does not block. */
    EngineConfigurator.Values values();

    /**
     * Validates and stores changes for all nodes, and adds them to the audit log. Blocks until the reachable nodes have
     * applied them, for a few seconds at most. The caller has checked the client's privileges.
     *
     * @param changes the new values; an empty one resets a setting
     * @param author the client's account
     * @throws io.shareddb.engine.admin.ProblemException if this node is not the leader, or a change is refused
     */
    void change(Map<String, Optional<String>> changes, String author);

    /**
     * Adds changes of {@linkplain EngineConfigurator#replicatedValues replicated values} to the audit log. Does not
     * block.
     *
     * @param author the client's account, or an empty string if it is unknown
     */
    void audit(Map<String, Optional<String>> changes, String author);
}
