package io.shareddb.junit.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds free ports below the range that the system assigns to outgoing connections. Thread-safe.
 *
 * <p>The ports of a stopped node must still be free when it restarts. A JVM therefore allocates each port only once.
 * To keep other JVMs out of a range of ports, it listens on the first port of that range until it exits.
 */
public final class FreePorts {
    private static final int FIRST_PORT = 15_000;
    private static final int END_PORT = 31_000;
    private static final int RANGE_SIZE = 500;

    // The following fields are guarded by the class lock.
    private static final List<ServerSocket> claims = new ArrayList<>();
    private static int nextPort;
    private static int rangeEnd;
    private static int reuseCount;

    private FreePorts() {}

    /** Returns the first of {@code count} consecutive free ports; {@code count} is 1 to 499. */
    public static synchronized int allocate(int count) {
        for (int tried = 0; tried < END_PORT - FIRST_PORT; tried += count) {
            if (nextPort + count > rangeEnd) {
                int start = nextRange();
                nextPort = start + 1;
                rangeEnd = start + RANGE_SIZE;
            }
            int first = nextPort;
            nextPort += count;
            if (allFree(first, count)) {
                return first;
            }
        }
        throw new AssertionError(
                "cannot find " + count + " consecutive free ports from " + FIRST_PORT + " to " + END_PORT);
    }

    /** Claims a new range. If all ranges are claimed, this JVM reuses its own ranges, oldest first. */
    private static int nextRange() {
        for (int start = FIRST_PORT; start < END_PORT; start += RANGE_SIZE) {
            try {
                claims.add(listen(start));
                return start;
            } catch (IOException claimed) {
                // This JVM or another one has already claimed the range.
            }
        }
        if (claims.isEmpty()) {
            throw new AssertionError("other processes have claimed all ports from " + FIRST_PORT + " to " + END_PORT);
        }
        return claims.get(reuseCount++ % claims.size()).getLocalPort();
    }

    private static boolean allFree(int first, int count) {
        for (int port = first; port < first + count; port++) {
            try {
                listen(port).close();
            } catch (IOException e) {
                return false;
            }
        }
        return true;
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
