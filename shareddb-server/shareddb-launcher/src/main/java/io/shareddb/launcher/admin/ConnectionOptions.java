package io.shareddb.launcher.admin;

import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.client.NodeAddress;
import io.shareddb.launcher.client.Profile;
import io.shareddb.launcher.client.TrustedCertificates;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Terminal;
import io.shareddb.node.config.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that select the cluster and the credentials. Options override environment variables, which override the
 * profile.
 */
final class ConnectionOptions {

    @Option(
            names = "--url",
            paramLabel = "URL",
            split = ",",
            description = "The admin URL of a node. With several URLs, the command uses the first node that"
                    + " answers. Default: $SHAREDDB_URL, or else http://127.0.0.1 with $ADMIN_PORT or port" + " 8008.")
    private List<String> urls = List.of();

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            description = "A file with connection options, given as a path or as the NAME in"
                    + " ~/.config/shareddb/NAME.properties. Default: $SHAREDDB_PROFILE.")
    private @Nullable String profile;

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description = "An API token. Prefer $SHAREDDB_TOKEN, because other users of this machine can see"
                    + " command lines.")
    private @Nullable String token;

    @Option(
            names = "--user",
            paramLabel = "USER",
            description = "A database account. The command reads the password from $SHAREDDB_PASSWORD or prompts"
                    + " for it. Default: $SHAREDDB_USER.")
    private @Nullable String user;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description = "A PEM file with the certificate authority of the nodes, or with their self-signed"
                    + " certificates.")
    private @Nullable Path ca;

    ManagementClient open(Terminal terminal) throws IOException {
        try {
            Map<String, String> environment = System.getenv();
            Profile savedProfile = loadProfile(environment);
            Path caFile = ca == null ? savedProfile.value("ca").map(Path::of).orElse(null) : ca;
            Optional<SSLContext> tls =
                    caFile == null ? Optional.empty() : Optional.of(TrustedCertificates.read(caFile));
            return new ManagementClient(nodes(environment, savedProfile, terminal), tls);
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCodes.USAGE, String.valueOf(e.getMessage()));
        }
    }

    private Profile loadProfile(Map<String, String> environment) throws IOException {
        String name = profile == null ? environment.getOrDefault("SHAREDDB_PROFILE", "") : profile;
        if (name.isEmpty()) {
            return Profile.NONE;
        }
        return Profile.read(
                name.contains("/")
                        ? Path.of(name)
                        : Path.of(System.getProperty("user.home"), ".config", "shareddb", name + ".properties"));
    }

    List<NodeAddress> nodes(Map<String, String> environment, Profile savedProfile, Terminal terminal) {
        String authorization = authorization(environment, savedProfile, terminal);
        List<String> configured = urls;
        if (configured.isEmpty()) {
            String text = Optional.ofNullable(environment.get("SHAREDDB_URL"))
                    .filter(url -> !url.isBlank())
                    .or(() -> savedProfile.value("url"))
                    .orElseGet(() -> localUrl(environment));
            configured = List.of(text.split(","));
        }
        return configured.stream()
                .map(url -> new NodeAddress(url.strip(), authorization))
                .toList();
    }

    /** Returns the URL of the local node. In a container, a command sees the same environment variables as the node. */
    private static String localUrl(Map<String, String> environment) {
        String port = Stream.of(Setting.PREFIX + Setting.ADMIN_PORT, Setting.ADMIN_PORT.name())
                .map(name -> environment.getOrDefault(name, "").strip())
                .filter(value -> value.matches("[0-9]{1,5}")) // Kubernetes may set such a variable to tcp://HOST:PORT.
                .findFirst()
                .orElse(Setting.ADMIN_PORT.defaultText());
        return "http://127.0.0.1:" + port;
    }

    /**
     * Returns the authorization header value, or an empty string if no credentials are configured. In that case the
     * client tries the node's local token.
     */
    private String authorization(Map<String, String> environment, Profile savedProfile, Terminal terminal) {
        if (token != null) {
            return NodeAddress.bearerAuthorization(token);
        }
        if (user != null) {
            return NodeAddress.basicAuthorization(user, password(user, environment.get("SHAREDDB_PASSWORD"), terminal));
        }
        String environmentToken = environment.getOrDefault("SHAREDDB_TOKEN", "");
        if (!environmentToken.isEmpty()) {
            return NodeAddress.bearerAuthorization(environmentToken);
        }
        String name = environment.getOrDefault("SHAREDDB_USER", "");
        if (!name.isEmpty()) {
            return NodeAddress.basicAuthorization(name, password(name, environment.get("SHAREDDB_PASSWORD"), terminal));
        }
        return savedProfile
                .value("token")
                .map(NodeAddress::bearerAuthorization)
                .or(() -> savedProfile
                        .value("user")
                        .map(account -> NodeAddress.basicAuthorization(
                                account,
                                password(account, savedProfile.value("password").orElse(null), terminal))))
                .orElse("");
    }

    private static String password(String user, @Nullable String configured, Terminal terminal) {
        return configured != null
                ? configured
                : terminal.promptPassword("Password for " + user + ": ")
                        .orElseThrow(() -> new CommandException(
                                ExitCodes.USAGE,
                                "SHAREDDB_PASSWORD: not set (expected: the password of " + user
                                        + ", because there is no terminal for a prompt)"));
    }
}
