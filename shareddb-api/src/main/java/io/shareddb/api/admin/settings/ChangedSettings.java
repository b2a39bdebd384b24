package io.shareddb.api.admin.settings;

import java.util.Map;

/**
 * The settings that were changed while nodes ran. All nodes keep the newest that any of them has.
 *
 * @param epoch of the leader that took the last change; 0 if there was none
 * @param number of changes
 * @param values by name; those that were never changed, or were given back, are not there
 */
public record ChangedSettings(long epoch, long number, Map<String, String> values) {
    public static final ChangedSettings NONE = new ChangedSettings(0, 0, Map.of());

    public ChangedSettings {
        values = Map.copyOf(values);
    }

    /** A later leader knows what the earlier ones decided. */
    public boolean newerThan(ChangedSettings other) {
        return epoch != other.epoch ? epoch > other.epoch : number > other.number;
    }
}
