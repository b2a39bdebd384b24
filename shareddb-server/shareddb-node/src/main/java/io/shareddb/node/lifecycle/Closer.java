package io.shareddb.node.lifecycle;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes resources in the reverse order of their registration, and continues if one of them throws. Not thread-safe.
 */
public final class Closer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Closer.class);

    private final Deque<NamedResource> resources = new ArrayDeque<>();

    private record NamedResource(String name, AutoCloseable resource) {}

    /** Registers {@code resource} and returns it. The name identifies the resource in the log if closing it fails. */
    public <T extends AutoCloseable> T register(String name, T resource) {
        resources.push(new NamedResource(name, resource));
        return resource;
    }

    /** Unregisters all resources without closing them, after their ownership has been transferred. */
    public void releaseOwnership() {
        resources.clear();
    }

    @Override
    public void close() {
        while (!resources.isEmpty()) {
            NamedResource last = resources.pop();
            try {
                last.resource().close();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (Exception e) {
                log.warn("closing {} failed", last.name(), e);
            }
        }
    }
}
