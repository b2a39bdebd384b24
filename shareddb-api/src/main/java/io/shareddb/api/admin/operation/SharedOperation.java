package io.shareddb.api.admin.operation;

import java.util.Optional;

/** The latest operation of a kind that all nodes run together, so that it has no owner. Thread-safe. */
public interface SharedOperation {
    /** Returns the state that this node knows, or empty if there has been no such operation. Does not block. */
    Optional<Operation> current();

    /** Cancels the operation with this ID, unless it has ended. */
    void cancel(String id);
}
