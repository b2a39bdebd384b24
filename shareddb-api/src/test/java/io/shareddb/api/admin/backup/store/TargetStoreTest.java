package io.shareddb.api.admin.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.backup.DumpException;
import io.shareddb.log.io.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TargetStoreTest {

    private static final String ID = "b-20261201-100000-abcd";
    private static final int CHUNK_BYTES = 2 << 20;
    private static final BackupCodec CODEC = TestCodecs.of("key");

    private final byte[] content = content();
    private final Backup backup = new Backup(
            ID,
            "nightly",
            Backup.Kind.manual,
            "2026-12-01T10:00:00Z",
            "1",
            null,
            "",
            ID + ".sql.gpg",
            content.length,
            HexFormat.of().formatHex(Sha256.newDigest().digest(content)),
            0,
            "node1",
            "admin",
            Backup.Verification.NONE,
            List.of(),
            null);
    private final Path directory;
    private final TargetStore store;

    TargetStoreTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.store = open(CODEC);

        store.add(
                backup,
                Files.write(directory.resolve("source"), content),
                Files.createFile(directory.resolve("journal")),
                offset -> {});
    }

    private TargetStore open(BackupCodec codec) {
        return new TargetStore(new DirectoryObjects(directory, 0), codec, () -> {});
    }

    @Test
    void anotherNodeReadsTheBackupFromAnyOffset() throws IOException {
        TargetStore other = open(TestCodecs.of("key"));
        assertThat(other.inventory().complete()).containsExactly(backup);
        assertThat(other.read(backup, 7)).isEqualTo(Arrays.copyOfRange(content, 7, CHUNK_BYTES));
        ByteArrayOutputStream rest = new ByteArrayOutputStream();
        other.copy(backup, CHUNK_BYTES + 7, rest, offset -> {});
        assertThat(rest.toByteArray()).isEqualTo(Arrays.copyOfRange(content, CHUNK_BYTES + 7, content.length));
    }

    @Test
    void editedRenamedAndForeignManifestsAreNotListed() throws IOException {
        Path manifest = directory.resolve(ID + ".json");
        Files.copy(manifest, directory.resolve("b-20261202-100000-abcd.json"));
        Files.writeString(manifest, Files.readString(manifest).replace("nightly", "edited"));
        put(open(TestCodecs.of("")), "b-20261203-100000-abcd.json", backup.toJson());
        put(open(TestCodecs.of("another key")), "b-20261204-100000-abcd.json", backup.toJson());

        assertThat(store.inventory().complete()).isEmpty();
        assertThat(store.inventory().problems()).hasSize(4);
    }

    @Test
    void noByteOfAMovedChunkIsReturned() throws IOException {
        System.arraycopy(content, 0, content, CHUNK_BYTES, CHUNK_BYTES);
        Files.write(directory.resolve(backup.file()), content);
        Path file = directory.resolve(backup.file() + ".hmac");
        byte[] signatures = Files.readAllBytes(file);
        System.arraycopy(signatures, 0, signatures, BackupCodec.SIGNATURE_BYTES, BackupCodec.SIGNATURE_BYTES);
        Files.write(file, signatures);

        ByteArrayOutputStream copy = new ByteArrayOutputStream();
        assertThatThrownBy(() -> store.read(backup, CHUNK_BYTES)).isInstanceOf(DumpException.class);
        assertThatThrownBy(() -> store.copy(backup, 0, copy, offset -> {})).isInstanceOf(DumpException.class);
        assertThat(copy.size()).isEqualTo(CHUNK_BYTES);
    }

    @Test
    void uploadDoesNotFollowAPlantedLink(@TempDir Path node) throws IOException {
        Path log = Files.writeString(node.resolve("log"), "commits");
        Path journal = Files.createFile(node.resolve("journal"));
        Files.createSymbolicLink(directory.resolve("." + backup.file() + ".part"), log);

        assertThatThrownBy(() -> store.add(backup, directory.resolve("source"), journal, offset -> {}))
                .isInstanceOf(IOException.class);
        assertThat(log).hasContent("commits");
    }

    @Test
    void rowsCannotImitateASignature() throws IOException {
        TargetStore plain = open(TestCodecs.of(""));
        byte[] excerpt = store.withSignature("1.log", new byte[10]);
        put(plain, "1.log", excerpt);

        assertThat(plain.fetch("1.log")).isEqualTo(excerpt);
    }

    @Test
    void copyIsIntactOnlyWithTheHashOfItsManifest() throws IOException {
        assertThat(open(TestCodecs.of("new key", "key")).hasIntactCopy(backup, offset -> {}))
                .isTrue();
        TargetStore plain = open(TestCodecs.of(""));
        plain.update(backup);
        assertThat(plain.hasIntactCopy(backup, offset -> {})).isTrue();
        content[CHUNK_BYTES] ^= 1;
        Files.write(directory.resolve(backup.file()), content);
        assertThat(plain.hasIntactCopy(backup, offset -> {})).isFalse();
    }

    @Test
    void nodeWithoutTheKeyAsksForIt() {
        assertThatThrownBy(() -> open(TestCodecs.of("")).manifest(ID)).hasMessage("BACKUP_KEY is needed");
    }

    private void put(TargetStore writer, String key, byte[] object) throws IOException {
        Files.write(directory.resolve(key), writer.withSignature(key, object));
    }

    private static byte[] content() {
        byte[] content = new byte[2 * CHUNK_BYTES + 100];
        for (int i = 0; i < content.length; i++) {
            content[i] = (byte) (i % 251);
        }
        return content;
    }
}
