package io.shareddb.node.tls;

/** The connections for which a node uses a certificate. */
public enum CertificateUse {
    /** The cluster port, and the connections to that of other nodes. */
    NODE("other nodes"),

    /** The client port and the admin port, which share a certificate. */
    CLIENT("clients"),

    /** The connections to an S3 server. */
    BACKUP("the backup target");

    private final String peers;

    CertificateUse(String peers) {
        this.peers = peers;
    }

    /** Returns the other side of the connections, as the words that follow "for" in a message. */
    public String peers() {
        return peers;
    }
}
