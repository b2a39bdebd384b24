package io.shareddb.server.chaos;

/** Ends an ongoing fault. */
interface Healing {
    Healing NOTHING = () -> {};

    void heal();
}
