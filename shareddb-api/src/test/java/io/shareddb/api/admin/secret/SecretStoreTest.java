package io.shareddb.api.admin.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.api.admin.access.AeadCipher;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.metadata.MetadataStore.SecretRecords;
import io.shareddb.testing.GoldenFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

class SecretStoreTest {
    private final SecretRecords records = new SingleVersions();

    @Test
    @ExtendWith(GoldenFiles.class)
    void secretOfAnEarlierBuildIsRead() throws IOException {
        records.replaceCiphertext("mail", 1, GoldenFiles.read("secret.bin"));

        assertThat(storeWithKeys("a").find("mail", 1, "root"))
                .map(SecretStore.Value::value)
                .contains("one");
    }

    @Test
    void rotationKeepsASecretWhoseKeyIsMissing() {
        storeWithKeys("a").put("stranded", "one", "root");
        storeWithKeys("b").put("rotated", "two", "root");

        storeWithKeys("c", "b").reencrypt();

        assertThat(storeWithKeys("c").find("rotated", 1, "root"))
                .map(SecretStore.Value::value)
                .contains("two");
        assertThatThrownBy(() -> storeWithKeys("c").find("stranded", 1, "root")).isInstanceOf(ProblemException.class);
        assertThat(storeWithKeys("c", "a").find("stranded", 1, "root"))
                .map(SecretStore.Value::value)
                .contains("one");
    }

    private SecretStore storeWithKeys(String... letters) {
        List<byte[]> keys = Stream.of(letters)
                .map(letter -> letter.repeat(32).getBytes(StandardCharsets.US_ASCII))
                .toList();
        return new SecretStore(records, new AeadCipher(keys), Clock.fixed(Instant.EPOCH, ZoneOffset.UTC));
    }

    private static final class SingleVersions implements SecretRecords {
        private final Map<String, Version> byName = new LinkedHashMap<>();

        @Override
        public List<Version> allVersions() {
            return List.copyOf(byName.values());
        }

        @Override
        public Optional<Version> find(String name, int version) {
            return Optional.ofNullable(byName.get(name));
        }

        @Override
        public int add(String name, int keptVersions, IntFunction<Content> content) {
            replaceCiphertext(name, 1, content.apply(1).sealed());
            return 1;
        }

        @Override
        public void replaceCiphertext(String name, int version, byte[] sealed) {
            byName.put(name, new Version(name, version, sealed, "root", 0, 0));
        }

        @Override
        public void recordRead(String name, int version, String reader, long readMillis) {}

        @Override
        public List<Summary> list() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean delete(String name) {
            throw new UnsupportedOperationException();
        }
    }
}
