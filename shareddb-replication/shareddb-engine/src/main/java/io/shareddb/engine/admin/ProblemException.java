package io.shareddb.engine.admin;

import java.util.Optional;

/** Fails a request with a {@link Problem}. */
public final class ProblemException extends RuntimeException {
    private final transient Problem problem;

    public ProblemException(Problem problem) {
        super(problem.detail());
        this.problem = problem;
    }

    /** Returns the problem that a JDBC driver has wrapped in {@code error}, if any. */
    public static Optional<ProblemException> findIn(Throwable error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof ProblemException problem) {
                return Optional.of(problem);
            }
        }
        return Optional.empty();
    }

    public Problem problem() {
        return problem;
    }
}
