package io.shareddb.engine.admin;

/** The data against which a credential is checked. A check fails if this data is unavailable. */
public enum Freshness {
    /** The data includes every change that the cluster committed before the check. This requires a leader. */
    CONFIRMED,
    /** This node's engine supplies the data, which may lack a revocation. */
    LOCAL;

    /** Returns the read consistency level that supplies this data. */
    public String consistency() {
        return this == CONFIRMED ? "strong" : "eventual";
    }
}
