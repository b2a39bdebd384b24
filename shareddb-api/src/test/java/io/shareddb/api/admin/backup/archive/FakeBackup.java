package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.BackupCodec;
import io.shareddb.api.admin.backup.store.TargetStore;
import io.shareddb.log.history.CommitPoint;
import io.shareddb.log.io.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/** A backup whose file holds a text instead of an engine's data. */
record FakeBackup(Backup manifest, ByteArrayOutputStream file) {
    static FakeBackup of(int number, String suffix, ArchiveHost node, BackupCodec codec, String text)
            throws IOException {
        return of(number, suffix, node, node.history().committed(), codec, text);
    }

    /** Returns a backup of {@code state} that ends now. */
    static FakeBackup of(int number, String suffix, ArchiveHost node, CommitPoint state, BackupCodec codec, String text)
            throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (OutputStream out = codec.encrypt(file)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        String id = String.format(Locale.ROOT, "b-20261201-100000-%04x", number);
        String cluster = node.membership().clusterId();
        Backup.Source source = new Backup.Source(
                cluster,
                "MariaDB 10.11.5",
                state.position().text(),
                node.history().committed().mark().text(),
                codec.keyId(cluster),
                "lower_case_table_names=0",
                List.of(),
                List.of());
        return new FakeBackup(
                new Backup(
                        id,
                        "base",
                        Backup.Kind.scheduled,
                        Instant.ofEpochMilli(node.millis()).toString(),
                        String.valueOf(state.seq()),
                        source,
                        "",
                        id + suffix,
                        file.size(),
                        HexFormat.of().formatHex(Sha256.newDigest().digest(file.toByteArray())),
                        0,
                        "node1",
                        "admin",
                        Backup.Verification.NONE,
                        List.of(),
                        node.configuration()),
                file);
    }

    void upload(TargetStore target, Path directory) throws IOException {
        target.add(
                manifest,
                Files.write(directory.resolve(manifest.file()), file.toByteArray()),
                Files.writeString(directory.resolve("journal"), ""),
                offset -> {});
    }
}
