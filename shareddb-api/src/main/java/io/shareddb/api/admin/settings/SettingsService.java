package io.shareddb.api.admin.settings;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The settings of this node. Thread-safe. */
public interface SettingsService {
    List<SettingGroup> groups();

    ChangedSettings changed();

    /**
     * Returns the value that {@link #changed} would have after a change, without applying the change.
     *
     * @param values the new values by name; an empty value resets a setting to each node's startup value
     * @throws io.shareddb.engine.admin.ProblemException if a setting does not exist or cannot be changed, or a value is
     *     invalid
     */
    ChangedSettings prepareChange(Map<String, Optional<String>> values, long epoch);

    /** Applies and stores {@code changed} if it is newer than this node's version. */
    void applyIfNewer(ChangedSettings changed);

    ClientAccess access();

    /** Returns the ports that are open to clients whose address matches a rule. */
    List<String> ports();

    /**
     * Returns the rule that allows clients to connect from {@code address}, if there is one.
     *
     * @throws io.shareddb.engine.admin.ProblemException if {@code address} is invalid
     */
    Optional<String> findRule(String address);
}
