package io.shareddb.api.admin.operation;

import org.jspecify.annotations.Nullable;

/** The work of an operation. */
@FunctionalInterface
public interface Task {
    /**
     * Does it, on a thread of its own, which is interrupted when somebody cancels it.
     *
     * @return the result, as JSON; null for none
     * @throws io.shareddb.api.admin.ProblemException saying why it failed
     */
    @Nullable
    Object run(Progress progress) throws Exception;
}
