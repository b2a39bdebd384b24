package io.shareddb.launcher;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.engine.spi.LiveImport;
import io.shareddb.launcher.admin.CommandGroup;
import io.shareddb.launcher.client.TrustedCertificates;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.ExitCodes.Help;
import io.shareddb.launcher.terminal.Terminal;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code shareddb import} commands, which move a running MariaDB or MySQL into a cluster. */
final class ImportCommands {
    private ImportCommands() {}

    static CommandLine group() {
        return CommandGroup.of("import", "Move a running MariaDB or MySQL into a cluster.", new Start(), new Finish());
    }

    /** The options of both commands. */
    abstract static class Base implements Callable<Integer> {
        @Option(
                names = "--source",
                required = true,
                paramLabel = "USER@HOST[:PORT]",
                description = "The server to import. SOURCE_PASSWORD holds the password.")
        private String source = "";

        @Option(
                names = "--source-ca",
                paramLabel = "FILE",
                description = "A PEM file with which to verify the source's certificate."
                        + " Default: TLS if a source on another machine offers it, without verification.")
        private Optional<Path> sourceAuthority = Optional.empty();

        @Option(
                names = "--target",
                paramLabel = "USER@HOST[:PORT]",
                defaultValue = "root@127.0.0.1:3307",
                description = "A node of the cluster. TARGET_PASSWORD holds the password. Default: ${DEFAULT-VALUE}")
        private String target = "";

        @Option(
                names = "--target-ca",
                paramLabel = "FILE",
                description = "A PEM file with which to verify the node's certificate."
                        + " Default: TLS if a node on another machine offers it, without verification.")
        private Optional<Path> targetAuthority = Optional.empty();

        @Option(
                names = "--dir",
                paramLabel = "DIR",
                defaultValue = "shareddb-import",
                description = "The directory for the dump of the source. Default: ${DEFAULT-VALUE}")
        private Path directory = Path.of("");

        @Option(
                names = "--ddl-applied",
                paramLabel = "POSITION=true|false",
                description =
                        "Whether the cluster has a schema change that the import has reported as unknown or refused.")
        private Map<String, Boolean> ddlApplied = new HashMap<>();

        @Option(names = "--skip-user", paramLabel = "NAME", description = "Do not copy the accounts with this name.")
        private Set<String> skippedUsers = new HashSet<>();

        @Spec
        private CommandSpec spec;

        abstract void run(LiveImport liveImport) throws InterruptedException;

        @Override
        public Integer call() throws InterruptedException {
            LoggingSetup.suppressDebugMessages();
            URI from = parse("--source", source);
            URI to = parse("--target", target);
            try {
                run(EngineProvider.find("mysql")
                        .liveImport(new LiveImport.Options(
                                endpoint(from, 3306, "SOURCE_PASSWORD", sourceAuthority),
                                endpoint(to, 3307, "TARGET_PASSWORD", targetAuthority),
                                directory.toAbsolutePath(),
                                skippedUsers,
                                ddlApplied,
                                Terminal.of(spec)::printTimestamped))
                        .orElseThrow());
                return ExitCodes.OK;
            } catch (EngineException | IOException e) {
                throw new CommandException(ExitCodes.FAILED, FailureText.of(e));
            }
        }

        private static URI parse(String option, String text) {
            try {
                URI uri = new URI("mysql://" + text);
                if (uri.getUserInfo() != null
                        && uri.getHost() != null
                        && !uri.getUserInfo().contains(":")) {
                    return uri;
                }
            } catch (URISyntaxException e) {
                // The message below covers this case.
            }
            throw new CommandException(
                    ExitCodes.USAGE, option + ": invalid (expected: USER@HOST[:PORT], without a password)");
        }

        private static LiveImport.Endpoint endpoint(URI uri, int defaultPort, String variable, Optional<Path> pem)
                throws IOException {
            String password = System.getenv(variable);
            if (password == null) {
                throw new CommandException(
                        ExitCodes.USAGE, variable + ": not set (expected: the password of " + uri.getUserInfo() + ")");
            }
            return new LiveImport.Endpoint(
                    uri.getHost(),
                    uri.getPort() < 0 ? defaultPort : uri.getPort(),
                    new Credentials(uri.getUserInfo(), password),
                    pem.isEmpty()
                            ? Optional.empty()
                            : Optional.of(new LiveImport.Authority(pem.get(), TrustedCertificates.read(pem.get()))));
        }
    }

    @Command(
            name = "start",
            description = {
                "Check and copy the source, and then follow its binlog.",
                "The command shows the lag until 'import finish' takes over. It resumes after a failure, and when you"
                        + " run it again."
            },
            exitCodeList = {Help.OK, Help.FAILED, Help.USAGE})
    static final class Start extends Base {
        @Override
        void run(LiveImport liveImport) throws InterruptedException {
            liveImport.start();
        }
    }

    @Command(
            name = "finish",
            description = {
                "Compare the data, and complete the import.",
                "The source keeps writing during the comparison. The command then asks you to make the"
                        + " source read-only,"
                        + " applies its last changes, and copies its accounts and scheduled events."
            },
            exitCodeList = {Help.OK, Help.FAILED, Help.USAGE})
    static final class Finish extends Base {
        @Option(names = "--writes-stopped", description = "Do not wait for read_only, because the writes have stopped.")
        private boolean writesStopped;

        @Override
        void run(LiveImport liveImport) throws InterruptedException {
            liveImport.finish(writesStopped);
        }
    }
}
