package io.shareddb.log.io;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/**
 * Runs blocking calls on virtual threads. Stateless.
 *
 * <p>The JDK's own asynchronous methods, such as {@code Process.onExit} and {@code HttpClient.sendAsync}, complete in
 * the common pool. On two cores, that pool has one thread, which an application that embeds a node may keep busy.
 */
public final class BlockingCalls {
    private BlockingCalls() {}

    /** Starts {@code call}. A cancellation or a timeout of the returned future interrupts it. */
    public static <T> CompletableFuture<T> start(String threadName, Callable<T> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Thread thread = Thread.ofVirtual().name(threadName).unstarted(() -> complete(result, call));
        var _ = result.whenComplete((_, _) -> {
            if (!thread.equals(Thread.currentThread())) {
                thread.interrupt();
            }
        });
        thread.start();
        return result;
    }

    private static <T> void complete(CompletableFuture<T> result, Callable<T> call) {
        try {
            result.complete(call.call());
        } catch (Exception | Error e) {
            result.completeExceptionally(e);
        }
    }

    /** Returns a future that completes with the exit code of {@code process}. */
    public static CompletableFuture<Integer> whenExited(Process process) {
        return start("exit-" + process.pid(), process::waitFor);
    }
}
