package io.shareddb.junit.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/** Finds free ports below the range that the system assigns to outgoing connections. Thread-safe. */
public final class FreePorts {
    private static final int LOWEST = 15_000;
    private static final int COUNT = 16_000;

    /** Ports are handed out in order, so a stopped node keeps its ports. Each JVM begins at another place. */
    private static int next = (int) (ProcessHandle.current().pid() * 1_009 % COUNT); // guarded by the class

    private FreePorts() {}

    /** Returns the first of {@code count} consecutive free ports. */
    public static synchronized int block(int count) {
        for (int tried = 0; tried < COUNT; tried += count) {
            int first = next + count > COUNT ? 0 : next;
            next = first + count;
            if (allFree(LOWEST + first, count)) {
                return LOWEST + first;
            }
        }
        throw new AssertionError("no " + count + " consecutive free ports from " + LOWEST + " to " + (LOWEST + COUNT));
    }

    private static boolean allFree(int first, int count) {
        for (int port = first; port < first + count; port++) {
            try {
                new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            } catch (IOException e) {
                return false;
            }
        }
        return true;
    }
}
