package io.shareddb.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileStateStoreTest {
    @TempDir
    Path directory;

    @Test
    void readsWhatWasWrittenLast() {
        FileStateStore store = new FileStateStore(directory.resolve("new"));
        assertThat(store.read("node")).isEmpty();
        store.write("node", "{\"id\":\"a\",\"n\":1}");
        store.write("node", "{\"id\":\"b\",\"n\":2}");
        assertThat(new FileStateStore(directory.resolve("new")).read("node")).contains("{\"id\":\"b\",\"n\":2}");
    }

    @Test
    void corruptionOfAnyByteIsDetectedOrHarmless() throws IOException {
        FileStateStore store = new FileStateStore(directory);
        store.write("node", "{\"id\":\"a\"}");
        Path file = directory.resolve("node.json");
        byte[] original = Files.readAllBytes(file);
        for (int offset = 0; offset < original.length; offset++) {
            byte[] damaged = original.clone();
            damaged[offset] ^= 1;
            Files.write(file, damaged);
            try {
                assertThat(store.read("node")).contains("{\"id\":\"a\"}"); // Only white space was damaged.
            } catch (StateException e) {
                assertThat(e).hasMessageContaining("node.json");
            }
        }
    }

    @Test
    void truncationIsDetectedAtEveryLength() throws IOException {
        FileStateStore store = new FileStateStore(directory);
        store.write("node", "{\"id\":\"a\"}");
        Path file = directory.resolve("node.json");
        byte[] original = Files.readAllBytes(file);
        for (int length = 0; length < original.length; length++) {
            Files.write(file, Arrays.copyOf(original, length));
            assertThatThrownBy(() -> store.read("node")).isInstanceOf(StateException.class);
        }
    }

    @Test
    void partialTemporaryFileIsIgnored() throws IOException {
        FileStateStore store = new FileStateStore(directory);
        store.write("node", "{\"id\":\"a\"}");
        Files.writeString(directory.resolve("node.json.new"), "{\"conte");
        assertThat(store.read("node")).contains("{\"id\":\"a\"}");
        store.write("node", "{\"id\":\"b\"}");
        assertThat(store.read("node")).contains("{\"id\":\"b\"}");
    }
}
