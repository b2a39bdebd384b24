package io.shareddb.testing;

import io.netty.buffer.AbstractByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.ResourceLeakDetector;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test class if Netty reports a leaked buffer in this JVM. Operators in other processes log their leaks as
 * errors, which {@link LogCheck} reports.
 */
public final class LeakCheck implements AfterAllCallback {
    private static final int MAX_REPORTS = 10;
    private static final long ENQUEUE_TIMEOUT_MILLIS = 10_000;

    private final BlockingQueue<String> reports = new LinkedBlockingQueue<>(MAX_REPORTS);

    /** Registers this check as Netty's leak listener for the JVM. */
    public LeakCheck() {
        ByteBufUtil.setLeakListener((type, records) -> reports.offer(type + records));
    }

    @Override
    public void afterAll(ExtensionContext context) throws InterruptedException, ReflectiveOperationException {
        if (mayHaveUnreleasedBuffers()) {
            collectGarbage();
            collectGarbage(); // The second marker is enqueued after all references of the first collection.
            ByteBufAllocator.DEFAULT.buffer(1).release(); // Netty reports collected buffers at the next allocation.
        }
        List<String> leaks = new ArrayList<>();
        reports.drainTo(leaks);
        if (!leaks.isEmpty()) {
            throw new AssertionError("Buffers were not released:\n" + String.join("\n", leaks));
        }
    }

    /** Reads Netty's private set of unreleased buffers. If that set is empty, a garbage collection can find no leak. */
    private static boolean mayHaveUnreleasedBuffers() throws ReflectiveOperationException {
        Field detector = AbstractByteBuf.class.getDeclaredField("leakDetector");
        Field unreleased = ResourceLeakDetector.class.getDeclaredField("allLeaks");
        if (!detector.trySetAccessible() || !unreleased.trySetAccessible()) {
            return true; // Netty is on the module path.
        }
        return !((Set<?>) unreleased.get(detector.get(null))).isEmpty();
    }

    /**
     * Runs a garbage collection and waits for a marker reference, because the JVM enqueues references on another
     * thread.
     */
    private static void collectGarbage() throws InterruptedException {
        ReferenceQueue<Object> queue = new ReferenceQueue<>();
        WeakReference<Object> marker = new WeakReference<>(new Object(), queue);
        try {
            System.gc();
            queue.remove(ENQUEUE_TIMEOUT_MILLIS);
        } finally {
            Reference.reachabilityFence(marker);
        }
    }
}
