package io.shareddb.node.config.internal;

import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.log.io.FailureText;
import io.shareddb.node.config.Setting;
import io.shareddb.node.layout.ClusterSecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The settings with which the nodes of a cluster authenticate each other.
 *
 * @param secret the cluster secret, or empty on a single node that has not generated its secret yet
 * @param previous a second secret that is also accepted during a rotation
 * @param secretFile the file of {@code secret}, or empty if the secret is a setting
 * @param previousFile the file of {@code previous}, or empty if that secret is a setting or has no possible file
 * @param files the certificates to use instead of those derived from the secret
 * @param tls whether connections between nodes use mutual TLS
 */
public record TrustConfig(
        Optional<Secret> secret,
        Optional<Secret> previous,
        Optional<Path> secretFile,
        Optional<Path> previousFile,
        Optional<PemFiles> files,
        boolean tls) {
    private static final String PREVIOUS_SUFFIX = ".previous";

    /**
     * The PEM files of an externally issued certificate.
     *
     * @param certificate this node's certificate, followed by any intermediate certificates
     * @param key the private key
     * @param authorities the certificate authorities that may issue node certificates
     */
    public record PemFiles(Path certificate, Path key, Path authorities) {}

    static TrustConfig read(SettingReader reader, ClusterConfig cluster, Ports ports, Path dataDirectory) {
        String previous = reader.textOrFile(Setting.CLUSTER_SECRET_PREVIOUS);
        boolean tls = !reader.choice(Setting.CLUSTER_TLS).equals("off");
        if (!tls && !ports.isLoopback()) {
            reader.addProblem(
                    Setting.CLUSTER_TLS,
                    "require, because other machines can reach BIND_ADDRESS " + ports.bindAddress());
        }
        Optional<Secret> secret = readSecret(reader, dataDirectory);
        if (secret.isEmpty()
                && !cluster.isSingleNode(new PeerAddress(ports.advertiseHost(), ports.advertisedCluster()))) {
            reader.addProblem(
                    Setting.CLUSTER_SECRET,
                    "the same long, random text on all nodes, for example from 'openssl rand -hex 32',"
                            + " here or in the file that CLUSTER_SECRET_FILE names; a node that started alone"
                            + " stores it in cluster.secret in its DATA_DIR");
        }
        Optional<Path> secretFile = reader.isSet(Setting.CLUSTER_SECRET)
                ? Optional.empty()
                : reader.optionalPath(Setting.CLUSTER_SECRET_FILE)
                        .or(() -> Optional.of(ClusterSecretFile.in(dataDirectory)));
        Optional<Path> previousFile = reader.optionalPath(Setting.CLUSTER_SECRET_PREVIOUS_FILE);
        if (previous.isEmpty()) {
            previousFile = secretFile.filter(TrustConfig::canBeReread).map(TrustConfig::defaultPreviousFile);
            previous = previousFile
                    .filter(Files::exists)
                    .map(file -> readSecretFile(reader, file, Setting.CLUSTER_SECRET_PREVIOUS))
                    .map(Secret::value)
                    .orElse("");
        }
        return new TrustConfig(
                secret,
                previous.isEmpty() ? Optional.empty() : Optional.of(new Secret(previous)),
                secretFile.filter(TrustConfig::canBeReread),
                previousFile.filter(TrustConfig::canBeReread),
                readFiles(reader),
                tls);
    }

    /** A pipe yields its content only once. */
    private static boolean canBeReread(Path file) {
        return Files.isRegularFile(file) || !Files.exists(file);
    }

    private static Path defaultPreviousFile(Path secretFile) {
        return Path.of(secretFile + PREVIOUS_SUFFIX);
    }

    /**
     * Returns a copy with the present content of the files of the secrets.
     *
     * @throws IOException if a node could not start with these files; the message names the file
     */
    public TrustConfig reread() throws IOException {
        Optional<Secret> newSecret = secret;
        if (secretFile.isPresent()) {
            newSecret = Optional.of(readSecretFile(secretFile.get(), Setting.CLUSTER_SECRET));
        }
        Optional<Secret> newPrevious = previous;
        if (previousFile.isPresent()) {
            boolean isOptional = previousFile.equals(secretFile.map(TrustConfig::defaultPreviousFile));
            newPrevious = isOptional && !Files.exists(previousFile.get())
                    ? Optional.empty()
                    : Optional.of(readSecretFile(previousFile.get(), Setting.CLUSTER_SECRET_PREVIOUS));
        }
        return new TrustConfig(newSecret, newPrevious, secretFile, previousFile, files, tls);
    }

    /** Returns the configured secret, or else the secret that this node generated when it ran as a single node. */
    private static Optional<Secret> readSecret(SettingReader reader, Path dataDirectory) {
        String secret = reader.textOrFile(Setting.CLUSTER_SECRET);
        return secret.isEmpty()
                ? ClusterSecretFile.find(dataDirectory)
                        .map(file -> readSecretFile(reader, file, Setting.CLUSTER_SECRET))
                : Optional.of(new Secret(secret));
    }

    private static Secret readSecretFile(SettingReader reader, Path file, Setting setting) {
        try {
            return readSecretFile(file, setting);
        } catch (IOException e) {
            reader.addProblem(
                    SettingSources.fileSetting(setting), "a readable file with the secret; " + FailureText.of(e));
            return new Secret("");
        }
    }

    private static Secret readSecretFile(Path file, Setting setting) throws IOException {
        String text;
        try {
            text = SecretFiles.read(file, setting);
        } catch (SecretFiles.AmbiguousKeyException e) {
            throw new IOException(file + " must be " + e.getMessage(), e);
        }
        if (text.isEmpty()) {
            throw new IOException(file + " is empty");
        }
        return new Secret(text);
    }

    private static Optional<PemFiles> readFiles(SettingReader reader) {
        List<Path> files = new ArrayList<>();
        List<Setting> settings = List.of(Setting.CLUSTER_TLS_CERT, Setting.CLUSTER_TLS_KEY, Setting.CLUSTER_TLS_CA);
        boolean anyConfigured =
                settings.stream().anyMatch(setting -> !reader.text(setting).isEmpty());
        for (Setting setting : settings) {
            Optional<Path> file = reader.optionalPath(setting);
            if (anyConfigured && file.filter(Files::isReadable).isEmpty()) {
                reader.addProblem(
                        setting,
                        "a readable file: CLUSTER_TLS_CERT, CLUSTER_TLS_KEY and CLUSTER_TLS_CA must be"
                                + " set together");
            }
            file.ifPresent(files::add);
        }
        return files.size() == settings.size()
                ? Optional.of(new PemFiles(files.get(0), files.get(1), files.get(2)))
                : Optional.empty();
    }
}
