package io.shareddb.api.admin.check;

import org.jspecify.annotations.Nullable;

/** Lets one check run at a time. One in the background gives way to one that was asked for. Thread-safe. */
final class CheckTurn {
    private boolean taken; // guarded by this
    private @Nullable Thread background; // guarded by this

    synchronized boolean isTaken() {
        return taken;
    }

    /** Returns false if another check has the turn. Interrupts a check in the background, and waits for its end. */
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

    /** The calling thread may be interrupted until {@link #leaveBackground}, so it must not read the log. */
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
