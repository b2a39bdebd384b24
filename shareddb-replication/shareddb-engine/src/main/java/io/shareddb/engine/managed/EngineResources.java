package io.shareddb.engine.managed;

import io.shareddb.engine.EngineException;
import io.shareddb.log.io.Volumes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Optional;

/** Checks the resources without which a managed engine fails although its data is intact. Stateless. */
public final class EngineResources {
    /** The disk space that an engine needs for its temporary files, plus a margin. */
    private static final long MIN_FREE_BYTES = 128_000_000;

    private EngineResources() {}

    /** Throws {@link EngineException} if {@code port} is in use on 127.0.0.1. */
    public static void requireFreePort(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        } catch (IOException e) {
            throw new EngineException(
                    "port " + port + " of the engine is in use: " + e.getMessage() + " (expected: free on 127.0.0.1)",
                    e);
        }
    }

    /** Returns whether an engine's files in {@code directory} have space to grow. */
    public static boolean hasDiskSpace(Path directory) {
        return freeBytes(directory) >= MIN_FREE_BYTES;
    }

    /** Returns the free space for {@code directory} or for its data, whichever is less, or 0 if it is unknown. */
    public static long freeBytes(Path directory) {
        Path dataDisk = Volumes.resolve(directory, "data").resolveSibling("");
        return Math.min(directory.toFile().getUsableSpace(), dataDisk.toFile().getUsableSpace());
    }

    /** Returns a loopback port that is free now, and need not stay the same after a restart. */
    public static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    /**
     * Returns the bound port if {@code port} is free, or empty otherwise.
     *
     * @param port the port to test, or 0 for any free port
     */
    public static Optional<Integer> tryBind(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true); // Ignore connections in TIME_WAIT, as the node's listeners do.
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return Optional.of(socket.getLocalPort());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
