package io.shareddb.api.admin.operation;

/** Where an operation tells how far it is. Thread-safe, does not block. */
public interface Progress {
    /** Tells nobody. */
    Progress NONE = new Progress() {
        @Override
        public void phase(String text) {}

        @Override
        public void percent(double done) {}

        @Override
        public void cancellable(boolean now) {}
    };

    /** What it is at from now on, for people. */
    void phase(String text);

    /** How much is done, 0 to 100; the time that is left is estimated from it. */
    void percent(double done);

    /** Whether it can be cancelled from now on; it can until this says otherwise. */
    void cancellable(boolean now);
}
