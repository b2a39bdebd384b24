package io.shareddb.log.io;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Makes Linux drop the packets of this process's own TCP connections, without privileges. Unlike a forwarder that stops
 * copying, this fault leaves the data unacknowledged, as a failed network does.
 */
public final class PacketLoss {
    private static final int SOL_IP = 0;
    private static final int IP_MINTTL = 21;
    private static final int UNATTAINED_TTL = 255;

    private PacketLoss() {}

    /** Permanently silences both ends of the open connections to {@code server}. New connections still work. */
    public static void silenceConnectionsTo(InetSocketAddress server) throws IOException {
        Epoll.ensureAvailability();
        Set<Path> sockets = establishedSockets(server.getPort());
        int silenced = 0;
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (Path descriptor : descriptors) {
                if (refersToAny(descriptor, sockets)) {
                    int number = Integer.parseInt(descriptor.getFileName().toString());
                    new Socket(number).setIntOpt(SOL_IP, IP_MINTTL, UNATTAINED_TTL);
                    silenced++;
                }
            }
        }
        if (silenced < 2) {
            throw new IllegalStateException("this process has no connection to " + server);
        }
    }

    /** Returns the names under which {@code /proc/self/fd} lists the connections from or to a port. */
    private static Set<Path> establishedSockets(int port) throws IOException {
        String suffix = ":%04X".formatted(port);
        Set<Path> sockets = new HashSet<>();
        for (Path table : List.of(Path.of("/proc/self/net/tcp"), Path.of("/proc/self/net/tcp6"))) {
            for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
                String[] fields = line.strip().split(" +", -1); // number, local, remote, state, ..., inode
                if (fields[3].equals("01") && (fields[1].endsWith(suffix) || fields[2].endsWith(suffix))) {
                    sockets.add(Path.of("socket:[" + fields[9] + "]"));
                }
            }
        }
        return sockets;
    }

    private static boolean refersToAny(Path descriptor, Set<Path> sockets) {
        try {
            return sockets.contains(Files.readSymbolicLink(descriptor));
        } catch (IOException e) {
            return false; // Another thread has closed the descriptor.
        }
    }
}
