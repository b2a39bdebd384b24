package io.shareddb.api.admin.check;

import org.jspecify.annotations.Nullable;

/** Allows only one self-check at a time. A requested check preempts a background check. Thread-safe. */
final class CheckTurn {
    private boolean taken; // Guarded by this.
    private @Nullable Thread background; // Guarded by this.

    synchronized boolean isTaken() {
        return taken;
    }

    /**
     * Acquires the lock, or returns false if another check holds it. First interrupts any background check and waits
     * for it to finish.
     */
    synchronized boolean take() throws InterruptedException {
        while (background != null) {
            background.interrupt();
            wait();
        }
        boolean free = !taken;
        taken = true;
        return free;
    }

    synchronized void release() {
        taken = false;
    }

    /**
     * Registers the calling thread as a background check. The thread may be interrupted until it calls
     * {@link #leaveBackground}, so it must not read the Raft log.
     */
    synchronized void enterBackground() throws InterruptedException {
        if (taken) {
            throw new InterruptedException("another self-check is running");
        }
        background = Thread.currentThread();
    }

    synchronized void leaveBackground() {
        background = null;
        notifyAll();
    }
}
