package io.shareddb.engine.spi;

/** The treatment of the data that an engine contains when a node claims it for the first time. */
public enum ExistingData {
    /** The node refuses an engine that contains data. */
    REFUSE,

    /** The data is kept and becomes the start of the cluster's history. */
    KEEP,

    /** A snapshot from another node replaces the data. An administrator has explicitly requested this. */
    REPLACE
}
