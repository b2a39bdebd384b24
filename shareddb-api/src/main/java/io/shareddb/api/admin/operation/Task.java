package io.shareddb.api.admin.operation;

import org.jspecify.annotations.Nullable;

/** The work of an operation. */
@FunctionalInterface
public interface Task {
    /**
     * Performs the work on a dedicated thread, which is interrupted if the operation is cancelled.
     *
     * @return the result, which is serialized as JSON; null if there is none
     * @throws io.shareddb.engine.admin.ProblemException to report the cause of a failure
     */
    @Nullable
    Object run(Progress progress) throws Exception;
}
