package io.shareddb.launcher;

import io.shareddb.cluster.member.FileStateStore;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.StateException;
import io.shareddb.node.config.ConfigException;
import io.shareddb.node.config.NodeConfig;
import io.shareddb.node.config.Setting;
import io.shareddb.node.layout.ClusterSecretFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Determines the settings with which {@code recover} contacts the other nodes. Stateless. */
final class RecoverySettings {
    private RecoverySettings() {}

    /**
     * Reads the given settings. If they are incomplete and a directory was created by {@code up}, adds the settings of
     * its nodes. Such a directory stores only the password and the cluster secret.
     *
     * @param directories the survivors' directories, as specified by the user
     * @throws ConfigException if the settings are insufficient
     */
    static NodeConfig read(Map<String, String> environment, Map<Setting, String> flags, List<Path> directories) {
        Map<Setting, String> extendedFlags = new EnumMap<>(flags);
        directories.forEach(directory -> addStoredSettings(directory, extendedFlags));
        removeIfOverridden(extendedFlags, Setting.DB_INIT_PASS_FILE, environment, Setting.DB_INIT_PASS);
        removeIfOverridden(extendedFlags, Setting.CLUSTER_SECRET_FILE, environment, Setting.CLUSTER_SECRET);
        try {
            NodeConfig given = NodeConfig.read(environment, flags);
            return given.trust().secret().isPresent() ? given : NodeConfig.read(environment, extendedFlags);
        } catch (ConfigException originalFailure) {
            try {
                return NodeConfig.read(environment, extendedFlags);
            } catch (ConfigException retryFailure) {
                throw retryFailure.problems().size()
                                < originalFailure.problems().size()
                        ? retryFailure
                        : originalFailure;
            }
        }
    }

    /**
     * Removes the setting {@code file} if the environment sets {@code valueSetting}. An explicit value takes precedence
     * over a discovered file.
     */
    private static void removeIfOverridden(
            Map<Setting, String> settings, Setting file, Map<String, String> environment, Setting valueSetting) {
        if (environment.keySet().stream()
                .anyMatch(name -> Setting.ofVariable(name).equals(Optional.of(valueSetting)))) {
            settings.remove(file);
        }
    }

    private static void addStoredSettings(Path directory, Map<Setting, String> settings) {
        Optional<Path> password = PasswordFile.findForNode(directory);
        if (password.isPresent() && Files.isDirectory(directory)) {
            settings.putIfAbsent(Setting.DB_INIT_PASS_FILE, password.get().toString());
            // Nodes authenticate each other with keys derived from the cluster's name and secret.
            clusterName(directory).ifPresent(name -> settings.putIfAbsent(Setting.CLUSTER_NAME, name));
        }
        ClusterSecretFile.find(directory)
                .or(() -> password.flatMap(file -> ClusterSecretFile.find(file.resolveSibling(""))))
                .ifPresent(file -> settings.putIfAbsent(Setting.CLUSTER_SECRET_FILE, file.toString()));
    }

    private static Optional<String> clusterName(Path directory) {
        try {
            return LocalNode.lastMembership(new FileStateStore(directory)).map(Membership::clusterName);
        } catch (StateException e) { // The error is reported later, when the directory is opened.
            return Optional.empty();
        }
    }
}
