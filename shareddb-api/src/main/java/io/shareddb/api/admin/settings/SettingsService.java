package io.shareddb.api.admin.settings;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The settings of this node. Thread-safe. */
public interface SettingsService {
    List<SettingGroup> groups();

    ChangedSettings changed();

    /**
     * What {@link #changed} would be after another change.
     *
     * @param values by name; empty ones are given back to what the nodes were started with
     * @throws io.shareddb.api.admin.ProblemException if there is no such setting, it cannot be changed, or the value is
     *     none
     */
    ChangedSettings changedBy(Map<String, Optional<String>> values, long epoch);

    /** Applies and keeps {@code changed} if it is newer than what this node has. */
    void take(ChangedSettings changed);

    ClientAccess access();

    /** Where clients may connect whose address has a rule. */
    List<String> ports();

    /**
     * The rule by which clients may connect from {@code address}.
     *
     * @throws io.shareddb.api.admin.ProblemException if that is no address
     */
    Optional<String> rule(String address);
}
