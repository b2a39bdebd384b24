package io.shareddb.junit;

import io.shareddb.node.config.Setting;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/** The attributes of {@link SharedDbTest} that decide whether two classes can share a cluster. */
record ClusterSpec(int nodes, NodeMode mode, Map<Setting, String> settings) {
    static ClusterSpec of(SharedDbTest annotation) {
        Map<Setting, String> settings = new EnumMap<>(Setting.class);
        for (String text : annotation.settings()) {
            String[] parts = text.split("=", 2);
            Setting setting = Setting.ofVariable(parts[0].strip())
                    .filter(known -> parts.length == 2)
                    .orElseThrow(() -> new ExtensionConfigurationException("@SharedDbTest settings: " + text
                            + " (expected: NAME=VALUE with a name from docs/reference/settings.md)"));
            settings.put(setting, parts[1]);
        }
        return new ClusterSpec(annotation.nodes(), annotation.mode(), settings);
    }

    TestCluster start() throws IOException {
        TestCluster.Builder builder = TestCluster.builder().nodes(nodes).mode(mode);
        settings.forEach(builder::set);
        return builder.start();
    }
}
