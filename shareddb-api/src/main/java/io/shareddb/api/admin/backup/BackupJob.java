package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.operation.OperationRegistry.Task;
import io.shareddb.api.admin.operation.Progress;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.backup.DumpException;
import io.shareddb.engine.backup.RestoreException;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The context of a long-running backup task. It reports progress, and stops the task on cancellation or when disk space
 * runs low. Thread-safe.
 */
public final class BackupJob {
    private static final long REPORT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Runner runner;
    private final Optional<Progress> progress;
    private final Thread owner = Thread.currentThread();
    private volatile long nextReportNanos = System.nanoTime();
    private volatile double percent;

    /** The code that a job runs. */
    @FunctionalInterface
    public interface Body<T> {
        T run(BackupJob job) throws IOException, InterruptedException;
    }

    /**
     * Runs jobs, and converts their failures to a {@link ProblemException}.
     *
     * @param scratchDirectory the directory for scratch engines and temporary files
     * @param reserveBytes supplies the free disk space below which a job stops
     */
    public record Runner(Path scratchDirectory, LongSupplier reserveBytes) {

        /** Returns a task that runs {@code body} as an operation. */
        public Task task(Body<?> body) {
            return progress -> run(Optional.of(progress), body);
        }

        /** Runs {@code body} on the calling thread. */
        public <T> T run(Optional<Progress> progress, Body<T> body) throws InterruptedException {
            try {
                Files.createDirectories(scratchDirectory);
                return body.run(new BackupJob(this, progress));
            } catch (IOException | EngineException e) {
                if (Thread.interrupted()) {
                    throw new InterruptedException(e.getMessage());
                }
                throw new ProblemException(toProblem(e));
            }
        }
    }

    private BackupJob(Runner runner, Optional<Progress> progress) {
        this.runner = runner;
        this.progress = progress;
    }

    private static Problem toProblem(Exception failure) {
        String detail = FailureText.of(failure);
        if (failure instanceof RestoreException restore && restore.outcome() != RestoreException.Outcome.NOT_APPLIED) {
            return new Problem(
                    500,
                    "restore-" + restore.outcome().name().toLowerCase(Locale.ROOT),
                    "The restore was interrupted",
                    detail);
        }
        return failure instanceof DumpException
                ? new Problem(422, "bad-dump", "The file cannot be loaded", detail)
                : Problem.conflict(detail);
    }

    /** Returns the context for work that writes to the scratch directory. */
    TaskContext taskContext() {
        return new TaskContext(
                runner.scratchDirectory(), phase -> report(phase, runner.scratchDirectory()), this::percent);
    }

    /**
     * Reports the current phase of work that writes to {@code directory}.
     *
     * @throws IOException if the job was cancelled or the disk has too little free space
     */
    void report(String phase, Path directory) throws IOException {
        checkCancelled();
        long freeBytes = directory.toFile().getUsableSpace();
        long reserveBytes = runner.reserveBytes().getAsLong();
        if (freeBytes < reserveBytes) {
            throw new IOException("the disk of " + directory + " has " + freeBytes / 1_000_000
                    + " MB free (expected: at least " + reserveBytes / 1_000_000 + " MB, twice DISK_REFUSE)");
        }
        if (progress.isPresent() && System.nanoTime() - nextReportNanos >= 0) {
            nextReportNanos = System.nanoTime() + REPORT_INTERVAL_NANOS;
            progress.get().phase(phase);
            progress.get().percent(percent);
        }
    }

    /** Sets the progress of the current phase, from 0 to 100. */
    void percent(double percentDone) {
        percent = percentDone;
    }

    /** Enters a phase in which the job can no longer be cancelled. */
    void beginUncancellable(String phase) throws IOException {
        progress.ifPresent(reporter -> {
            reporter.cancellable(false);
            reporter.phase(phase);
        });
        checkCancelled();
    }

    private void checkCancelled() throws InterruptedIOException {
        if (owner.isInterrupted()) {
            throw new InterruptedIOException("the operation was cancelled");
        }
    }
}
