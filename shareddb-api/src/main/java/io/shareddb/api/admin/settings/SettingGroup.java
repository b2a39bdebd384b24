package io.shareddb.api.admin.settings;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Settings that belong together. */
public record SettingGroup(String name, List<One> settings) {
    /**
     * One setting of a node.
     *
     * @param name as in the environment
     * @param value as one would write it; null for a secret
     * @param defaultText the value if none is given; may be empty
     * @param source where the value comes from: {@code command line}, {@code environment}, a file, {@code cluster} for
     *     what was changed while nodes ran, or {@code default}
     * @param description what it means
     * @param restart whether it can be changed only where the node was started, and counts from its next start on
     * @param options all values that there are; null if they cannot be listed
     * @param nodes the values of other nodes that have another one, by node; null if none has
     */
    public record One(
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
        /** The same beside those of other nodes. */
        public One with(Map<String, String> others) {
            return new One(
                    name, value, defaultText, source, description, restart, options, others.isEmpty() ? null : others);
        }
    }
}
