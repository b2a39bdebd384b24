package io.shareddb.api.admin.backup.archive;

import io.shareddb.api.admin.backup.store.ObjectStore;
import io.shareddb.engine.snapshot.FilesWriter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;

/** A target in memory that can be unmounted and rolled back. Thread-safe only for concurrent reads. */
final class SimulatedObjects {
    private NavigableMap<String, byte[]> visible = new TreeMap<>();
    private NavigableMap<String, byte[]> hidden = new TreeMap<>();
    private NavigableMap<String, byte[]> snapshot = new TreeMap<>();
    private boolean mounted = true;

    /** Runs before and after each request. It fails the request by throwing, and delays it by running other work. */
    interface Network {
        void cross() throws IOException;
    }

    /** Shows the share, or the directory under its mount point. */
    void setMounted(boolean value) {
        if (mounted != value) {
            NavigableMap<String, byte[]> other = hidden;
            hidden = visible;
            visible = other;
            mounted = value;
        }
    }

    void takeSnapshot() {
        snapshot = new TreeMap<>(visible);
    }

    void rollBack() {
        visible = new TreeMap<>(snapshot);
    }

    void clear() {
        visible.clear();
    }

    String loseOne(Random random) {
        String key = visible.isEmpty() ? "" : List.copyOf(visible.keySet()).get(random.nextInt(visible.size()));
        visible.remove(key);
        return key;
    }

    ObjectStore through(Network network) {
        return new Client(network);
    }

    @Override
    public String toString() {
        return String.join("\n", visible.keySet());
    }

    private final class Client implements ObjectStore {
        private final Network network;

        Client(Network network) {
            this.network = network;
        }

        @Override
        public String name() {
            return "simulated/";
        }

        private <T> T request(Supplier<T> action) throws IOException {
            network.cross();
            T result = action.get();
            network.cross();
            return result;
        }

        @Override
        public void list(String folder, String prefix, Visitor visitor) throws IOException {
            for (Entry entry : request(() ->
                    visible.subMap(folder + prefix, folder + prefix + Character.MAX_VALUE).entrySet().stream()
                            .map(object -> entry(object.getKey().substring(folder.length()), object.getValue()))
                            .distinct()
                            .toList())) {
                visitor.visit(entry);
            }
        }

        private static Entry entry(String name, byte[] content) {
            return name.contains("/")
                    ? new Entry(name.substring(0, name.indexOf('/') + 1), 0, "")
                    : new Entry(name, content.length, String.valueOf(System.identityHashCode(content)));
        }

        @Override
        public InputStream open(String key, long offset) throws IOException {
            byte[] content = request(() -> Optional.ofNullable(visible.get(key)))
                    .orElseThrow(() -> new NoSuchFileException(key));
            return new ByteArrayInputStream(content, (int) offset, content.length);
        }

        @Override
        public byte[] read(String key, long offset, int maxBytes) throws IOException {
            return open(key, offset).readNBytes(maxBytes);
        }

        private void change(Runnable action) throws IOException {
            network.cross();
            action.run();
            network.cross();
        }

        @Override
        public void put(String key, byte[] content) throws IOException {
            change(() -> visible.put(key, content));
        }

        @Override
        public void putIfAbsent(String key, byte[] content) throws IOException {
            change(() -> visible.putIfAbsent(key, content));
        }

        @Override
        public void upload(String key, Path file, Path journal, FilesWriter.Progress progress) throws IOException {
            put(key, Files.readAllBytes(file));
        }

        @Override
        public void delete(String key) throws IOException {
            change(() -> visible.remove(key));
        }
    }
}
