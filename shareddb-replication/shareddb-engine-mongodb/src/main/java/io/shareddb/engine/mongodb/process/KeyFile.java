package io.shareddb.engine.mongodb.process;

import com.mongodb.MongoCredential;
import io.shareddb.log.io.DurableFiles;
import io.shareddb.log.io.Sha256;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The keys with which engines and operators log in to an engine as {@value #USER}. Clients cannot change or drop that
 * account. Immutable.
 *
 * @param keys the key in use, followed by the other accepted one during a rotation
 * @see <a href="https://www.mongodb.com/docs/manual/tutorial/rotate-key-replica-set/">Rotate keys</a>
 */
public record KeyFile(List<String> keys) {
    public static final String USER = "__system";

    /** Derives keys that do not reveal {@code peerKeys}. */
    public static KeyFile derive(List<String> peerKeys) {
        return new KeyFile(peerKeys.stream()
                .map(key -> Sha256.hex("mongodb key file " + key))
                .distinct()
                .toList());
    }

    public MongoCredential credential() {
        return MongoCredential.createScramSha256Credential(
                USER, "local", keys.get(0).toCharArray());
    }

    void write(Path file) throws IOException {
        DurableFiles.write(file, keys.stream().map(key -> "- '" + key + "'\n").collect(Collectors.joining()));
    }

    @Override
    public String toString() {
        return "KeyFile";
    }
}
