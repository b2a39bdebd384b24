package io.shareddb.node.tls;

import io.shareddb.log.tls.PemFiles;
import io.shareddb.node.config.Setting;
import io.shareddb.node.config.internal.NodeConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The authority in {@code BACKUP_S3_CA} that expires last. The node does not know which authority the server uses, and
 * the others may be obsolete. The S3 client reads the file by itself. Thread-safe.
 */
public final class BackupAuthority implements CertificateSource {
    private final Path file;
    private volatile List<LoadedCertificate> certificates = List.of();

    BackupAuthority(Path file) {
        this.file = file;
    }

    /** Registers the file with {@code watcher} if it is configured. An invalid file does not prevent a start. */
    public static void watch(NodeConfig config, CertificateWatcher watcher) {
        String file = config.settings().text(Setting.BACKUP_S3_CA);
        if (!file.isEmpty()) {
            watcher.add(new BackupAuthority(Path.of(file)));
        }
    }

    @Override
    public CertificateUse use() {
        return CertificateUse.BACKUP;
    }

    @Override
    public List<Path> files() {
        return List.of(file);
    }

    @Override
    public List<LoadedCertificate> certificates() {
        return certificates;
    }

    @Override
    public void reload(Instant now) throws IOException {
        X509Certificate last =
                Collections.max(PemFiles.readCertificates(file), Comparator.comparing(X509Certificate::getNotAfter));
        certificates = List.of(new LoadedCertificate(use(), LoadedCertificate.Role.AUTHORITY, last));
    }
}
