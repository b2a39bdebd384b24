package io.shareddb.node.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** The certificates of one purpose, and the files from which they come. Implementations are thread-safe. */
interface CertificateSource {
    CertificateUse use();

    /** Returns the files that {@link #reload} reads. */
    List<Path> files();

    /** Returns the loaded certificates, which can differ from those in the files. Does not block. */
    List<LoadedCertificate> certificates();

    /**
     * Loads all files, or none of them. Open connections are not affected.
     *
     * @throws IOException if the files are unusable at the time {@code now}
     */
    void reload(Instant now) throws IOException;
}
