package io.shareddb.api.http.endpoint;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A value that is computed at its first use, so that it does not delay the start of a node. Thread-safe. */
public final class Lazy<T> implements Supplier<T> {
    private final Supplier<T> source;
    private @Nullable T value; // Guarded by this.

    /** Creates a value that {@code source} computes. If {@code source} throws, the next use calls it again. */
    public Lazy(Supplier<T> source) {
        this.source = source;
    }

    @Override
    public synchronized T get() {
        if (value == null) {
            value = source.get();
        }
        return value;
    }
}
