package io.shareddb.cluster;

import io.shareddb.cluster.storage.DiskProbe;
import java.util.Optional;

/** A disk whose condition the test sets. */
public final class FakeDiskProbe implements DiskProbe {
    public boolean slow;
    public boolean hung;
    public Optional<String> failure = Optional.empty();

    @Override
    public boolean isSlow() {
        return slow || hung;
    }

    @Override
    public boolean isHung() {
        return hung;
    }

    @Override
    public Optional<String> failure() {
        return failure;
    }
}
