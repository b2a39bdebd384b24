package io.shareddb.api.admin.check;

import org.jspecify.annotations.Nullable;

/** Allows only one self-check at a time. A requested check preempts a background check. Thread-safe. */
final class CheckLock {
    private boolean held; // Guarded by this.
    private @Nullable Thread backgroundThread; // Guarded by this.

    synchronized boolean isHeld() {
        return held;
    }

    /**
     * Acquires the lock, or returns false if another check holds it. First interrupts any background check and waits
     * for it to finish.
     */
    synchronized boolean tryAcquire() throws InterruptedException {
        while (backgroundThread != null) {
            backgroundThread.interrupt();
            wait();
        }
        boolean acquired = !held;
        held = true;
        return acquired;
    }

    synchronized void release() {
        held = false;
    }

    /**
     * Registers the calling thread as a background check. The thread may be interrupted until it calls
     * {@link #leaveBackground}, so it must not read the Raft log.
     */
    synchronized void enterBackground() throws InterruptedException {
        if (held) {
            throw new InterruptedException("another self-check is running");
        }
        backgroundThread = Thread.currentThread();
    }

    synchronized void leaveBackground() {
        backgroundThread = null;
        notifyAll();
    }
}
