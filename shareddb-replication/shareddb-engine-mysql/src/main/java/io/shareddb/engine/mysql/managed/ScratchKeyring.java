package io.shareddb.engine.mysql.managed;

import io.shareddb.log.io.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives a scratch engine of MySQL an empty keyring of its own. Each server creates its own master key and then rewrites
 * the whole keyring file, so a shared file could lose a key of the live engine. The scratch engine needs none of those
 * keys, because encrypted tables are copied as rows. Stateless.
 *
 * @see <a href="https://dev.mysql.com/doc/refman/8.4/en/keyring-file-component.html">The keyring component</a>
 */
final class ScratchKeyring {
    private static final String COMPONENT_SETTINGS = "component_keyring_file.cnf";
    private static final List<String> FILE_PLUGINS = List.of("keyring_file", "keyring_encrypted_file");
    private static final List<String> PLUGIN_DIRECTORIES =
            List.of("lib/plugin", "lib/mysql/plugin", "lib64/mysql/plugin");

    private ScratchKeyring() {}

    /**
     * Returns the options that move the keyring into {@code directory}, if the engine has one.
     *
     * @param pluginDirectory the configured plugin directory, or empty for the installation's
     * @param libraries the plugins that the options load
     */
    static List<String> create(
            EngineBinaries binaries, Optional<Path> pluginDirectory, List<String> libraries, Path directory)
            throws IOException {
        Path keyring = directory.toAbsolutePath().resolve("keyring");
        List<String> options = new ArrayList<>();
        FILE_PLUGINS.stream()
                .filter(libraries::contains)
                .forEach(plugin -> options.add("--" + plugin + "_data=" + keyring));
        Optional<Path> withComponent = pluginDirectory
                .map(Stream::of)
                .orElseGet(() -> PLUGIN_DIRECTORIES.stream().map(binaries.base()::resolve))
                .filter(plugins -> Files.exists(plugins.resolve(COMPONENT_SETTINGS)))
                .findFirst();
        if (withComponent.isPresent()) {
            options.add("--plugin-dir=" + mirror(withComponent.get(), keyring));
        }
        return options;
    }

    /** The component has no options, and reads its settings from the plugin directory. */
    private static Path mirror(Path plugins, Path keyring) throws IOException {
        Path mirror = DurableFiles.createDirectories(keyring.resolveSibling("plugins"));
        try (DirectoryStream<Path> files = Files.newDirectoryStream(plugins)) {
            for (Path file : files) {
                if (!file.endsWith(COMPONENT_SETTINGS)) {
                    Files.createSymbolicLink(mirror.resolve(file.getFileName()), file);
                }
            }
        }
        String path = keyring.toString().replace("\\", "\\\\").replace("\"", "\\\"");
        Files.writeString(mirror.resolve(COMPONENT_SETTINGS), "{\"path\": \"" + path + "\", \"read_only\": false}");
        return mirror;
    }
}
