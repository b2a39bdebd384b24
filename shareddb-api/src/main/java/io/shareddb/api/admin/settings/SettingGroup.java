package io.shareddb.api.admin.settings;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A named group of related settings. */
public record SettingGroup(String name, List<SettingView> settings) {
    /**
     * One setting of a node.
     *
     * @param name the name of the environment variable
     * @param value the value in configuration syntax; null for a secret
     * @param defaultText the default value; may be empty
     * @param source the origin of the value: {@code command line}, {@code environment}, a file, {@code cluster} for a
     *     runtime change, or {@code default}
     * @param description the meaning of the setting
     * @param restart whether the setting can only be changed in the node's startup configuration, and takes effect
     *     after a restart
     * @param options all allowed values; null if they cannot be enumerated
     * @param nodes the differing values of other nodes, by node; null if no node differs
     */
    public record SettingView(
            String name,
            @Nullable String value,
            @JsonProperty("default") String defaultText,
            String source,
            String description,
            boolean restart,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            List<String> options,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Map<String, String> nodes) {
        /** Returns a copy that includes the differing values of other nodes. */
        public SettingView withPeerValues(Map<String, String> peerValues) {
            return new SettingView(
                    name,
                    value,
                    defaultText,
                    source,
                    description,
                    restart,
                    options,
                    peerValues.isEmpty() ? null : peerValues);
        }
    }
}
