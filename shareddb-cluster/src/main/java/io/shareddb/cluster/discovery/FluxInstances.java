package io.shareddb.cluster.discovery;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.netty.util.NetUtil;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the FluxOS API for the machines that run instances of an application. The API is polled on a
 * dedicated thread, and the last result is kept if a request fails. Thread-safe.
 *
 * <pre>
 * GET /apps/location/NAME → {"status":"success","data":[{"ip":"203.0.113.7:16137", …}, …]}
 * </pre>
 */
public final class FluxInstances implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(FluxInstances.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_BYTES = 4 << 20;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final URI location;
    private final ScheduledThreadPoolExecutor executor;
    private volatile Set<InetAddress> cachedAddresses = Set.of();
    private @Nullable String lastError; // Executor thread only.

    private FluxInstances(URI location) {
        this.location = location;
        executor = new ScheduledThreadPoolExecutor(1, DaemonThreads.factory("flux"));
    }

    /**
     * Creates an instance and starts polling.
     *
     * @param api the base URI, such as {@code https://api.runonflux.io}
     * @param application the application name, consisting of letters, digits, {@code -}, {@code _} and {@code .}
     * @param period the delay between one response and the next request
     */
    public static FluxInstances start(URI api, String application, Duration period) {
        String base = api.toString().endsWith("/") ? api.toString() : api + "/";
        FluxInstances instances = new FluxInstances(URI.create(base).resolve("apps/location/" + application));
        var _ = instances.executor.scheduleWithFixedDelay(instances::poll, 0, period.toMillis(), TimeUnit.MILLISECONDS);
        return instances;
    }

    /**
     * Returns the immutable result of the last successful poll, or an empty set before the first one. Does not block.
     */
    public Set<InetAddress> addresses() {
        return cachedAddresses;
    }

    /**
     * Returns a discovery that treats each instance as a node. It does not block.
     *
     * @param port the port of the cluster API, which is the same on all machines
     */
    public Discovery asDiscovery(int port) {
        return () -> addresses().stream()
                .map(address -> new PeerAddress(address.getHostAddress(), port))
                .collect(Collectors.toSet());
    }

    private void poll() {
        try {
            Set<InetAddress> found = parseAddresses(fetch());
            if (!found.equals(cachedAddresses)) {
                log.info("{} lists {} instances: {}", location, found.size(), found);
            }
            cachedAddresses = Set.copyOf(found);
            lastError = null;
        } catch (IOException | RuntimeException e) {
            String error = FailureText.of(e);
            if (!error.equals(lastError)) {
                log.warn("cannot get the instances from {}: {}; last known: {}", location, error, cachedAddresses);
            }
            lastError = error;
        }
    }

    private byte[] fetch() throws IOException {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        HttpURLConnection connection = (HttpURLConnection) location.toURL().openConnection();
        connection.setConnectTimeout((int) TIMEOUT.toMillis());
        connection.setReadTimeout((int) TIMEOUT.toMillis());
        connection.setRequestProperty("Accept", "application/json");
        try {
            if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
                throw new IOException("status " + connection.getResponseCode() + " (expected: 200)");
            }
            try (InputStream body = connection.getInputStream()) {
                return readBody(body, deadlineNanos);
            }
        } finally {
            connection.disconnect();
        }
    }

    /** Reads the response body. The deadline enforces {@link #TIMEOUT} even if the body arrives in small chunks. */
    private static byte[] readBody(InputStream body, long deadlineNanos) throws IOException {
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        byte[] chunk = new byte[8192];
        for (int count = body.read(chunk); count >= 0; count = body.read(chunk)) {
            response.write(chunk, 0, count);
            if (response.size() > MAX_BYTES || System.nanoTime() - deadlineNanos > 0) {
                throw new IOException(
                        "more than " + MAX_BYTES + " bytes, or not complete within " + TIMEOUT.toSeconds() + "s");
            }
        }
        return response.toByteArray();
    }

    /** Parses the addresses in a response. Ports are dropped, because they belong to the FluxOS node. */
    static Set<InetAddress> parseAddresses(byte[] response) throws IOException {
        JsonNode root;
        try {
            root = JSON.readTree(response);
        } catch (JsonProcessingException e) {
            throw new IOException("the response is not JSON", e);
        }
        if (!root.path("status").asText().equals("success")
                || !root.path("data").isArray()) {
            throw new IOException("status " + root.path("status") + " (expected: \"success\" with data)");
        }
        Set<InetAddress> addresses = new HashSet<>();
        for (JsonNode instance : root.path("data")) {
            String ip = instance.path("ip").asText();
            boolean hasPort = ip.indexOf(':') >= 0 && ip.indexOf(':') == ip.lastIndexOf(':');
            String host = ip.startsWith("[")
                    ? ip.substring(1, Math.max(1, ip.indexOf(']')))
                    : hasPort ? ip.substring(0, ip.indexOf(':')) : ip;
            byte[] bytes = NetUtil.createByteArrayFromIpAddressString(host);
            if (bytes != null) {
                addresses.add(InetAddress.getByAddress(bytes));
            }
        }
        return addresses;
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
