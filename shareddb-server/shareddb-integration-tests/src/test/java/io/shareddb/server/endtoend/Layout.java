package io.shareddb.server.endtoend;

import io.shareddb.junit.TestNode;
import io.shareddb.node.layout.NodeLayout;

/** Finds the files of a test node, whose layout is not part of the supported API. */
public final class Layout {
    private Layout() {}

    public static NodeLayout of(TestNode node) {
        return new NodeLayout(node.directory());
    }
}
