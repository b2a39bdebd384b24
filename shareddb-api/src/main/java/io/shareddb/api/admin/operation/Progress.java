package io.shareddb.api.admin.operation;

/** Receives the progress of an operation. Thread-safe and non-blocking. */
public interface Progress {
    /** Discards all progress updates. */
    Progress NONE = new Progress() {
        @Override
        public void phase(String text) {}

        @Override
        public void percent(double percent) {}

        @Override
        public void cancellable(boolean cancellable) {}
    };

    /** Sets the human-readable description of the current step. */
    void phase(String text);

    /** Sets the progress, from 0 to 100. The remaining time is estimated from this value. */
    void percent(double percent);

    /** Sets whether the operation can be cancelled. An operation is initially cancellable. */
    void cancellable(boolean cancellable);
}
