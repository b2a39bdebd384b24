package io.shareddb.junit;

import io.shareddb.node.config.Setting;
import java.io.IOException;
import java.util.Map;

/** The attributes of {@link SharedDbTest} that decide whether two classes can share a cluster. */
record ClusterSpec(int nodes, NodeMode mode, Map<Setting, String> settings) {
    TestCluster start() throws IOException {
        TestCluster.Builder builder = TestCluster.builder().nodes(nodes).mode(mode);
        settings.forEach(builder::set);
        return builder.start();
    }
}
