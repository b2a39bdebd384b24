package io.shareddb.server.launcher.management;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.protocol.auth.Digests;
import io.shareddb.server.client.ApiRequest;
import io.shareddb.server.client.ManagementClient;
import io.shareddb.server.launcher.terminal.Column;
import io.shareddb.server.launcher.terminal.CommandException;
import io.shareddb.server.launcher.terminal.ExitCodes;
import io.shareddb.server.launcher.terminal.Figures;
import io.shareddb.server.launcher.terminal.Output;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code shareddb backup}. */
@Command(
        name = "backup",
        description = "Shows the backups, and how far back the database can be restored.",
        subcommands = {
            BackupCommand.Listing.class,
            BackupCommand.Create.class,
            BackupCommand.Verify.class,
            BackupCommand.Delete.class,
            BackupCommand.Download.class,
            BackupCommand.Upload.class,
            BackupCommand.Schedule.class
        })
final class BackupCommand extends ClusterCommand {
    private static final String ALL = "/v1/backups";
    private static final String WHICH = "Its id, or its name if no other has it.";
    private static final List<Column> COLUMNS = List.of(
            Column.of("ID", "/id"),
            Column.of("NAME", "/name"),
            Column.of("CREATED", "/at").as(Figures::time),
            Column.of("SEQ", "/seq"),
            Column.of("SIZE", "/bytes").as(Figures::bytes),
            Column.of("VERIFIED", "/verification/state"),
            Column.of("KEPT ON", "/locations").as(BackupCommand::joined));

    @Override
    int run(ManagementClient cluster, Output output) throws InterruptedException {
        return new Listing().run(cluster, output);
    }

    static String path(String backup) {
        return ALL + "/" + ApiRequest.encode(backup);
    }

    /** How well the data is protected, in three sentences. */
    static String summary(JsonNode overview) {
        JsonNode coverage = overview.path("coverage");
        JsonNode next = overview.at("/schedule/next");
        return (coverage.isObject()
                        ? "Restorable to any transaction since " + Figures.time(coverage.path("from")) + " (seq "
                                + coverage.path("fromSeq").asText() + ")."
                        : "No point in time can be restored: the log reaches back to no backup.")
                + overview.path("items")
                        .valueStream()
                        .filter(item -> item.hasNonNull("seq"))
                        .findFirst()
                        .map(last -> " Last backup: " + Figures.time(last.path("at")) + ".")
                        .orElse(" There is no backup.")
                + (next.isTextual() ? " Next: " + Figures.time(next) + "." : " BACKUP_AT is off.");
    }

    private static String joined(JsonNode texts) {
        return texts.valueStream().map(JsonNode::asText).collect(Collectors.joining(", "));
    }

    private static String verified(JsonNode backup) {
        return (backup.path("id").asText() + " is verified. "
                        + backup.at("/verification/reason").asText(""))
                .strip();
    }

    /** {@code shareddb backup list}. */
    @Command(name = "list", description = "Shows the backups of all nodes and of the bucket.")
    static final class Listing extends ClusterCommand {
        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            JsonNode answer = cluster.call(ApiRequest.get(ALL));
            output.list(answer, answer.path("items"), COLUMNS);
            if (output.forPeople()) {
                output.terminal().print(System.lineSeparator() + summary(answer));
                answer.path("warnings").forEach(warning -> output.terminal().print(warning.asText()));
            }
            return ExitCodes.OK;
        }
    }

    /** {@code shareddb backup create}. */
    @Command(name = "create", description = "Makes a backup of all databases while writes go on.")
    static final class Create extends ChangeCommand {
        @Option(names = "--name", paramLabel = "NAME", description = "What it is for.")
        private String name = "";

        @Option(names = "--on", paramLabel = "NODE", description = "Who makes and keeps it. Default: a follower.")
        private String node = "";

        @Option(names = "--verify", description = "Load it into a scratch engine afterwards, and check it.")
        private boolean verify;

        @Override
        ApiRequest request() {
            return ApiRequest.change("POST", ALL, Map.of("name", name, "node", node, "verify", verify));
        }

        @Override
        boolean isLong() {
            return true;
        }

        @Override
        String sentence(JsonNode backup) {
            return backup.path("id").asText() + " holds transaction "
                    + backup.path("seq").asText() + ": " + Figures.bytes(backup.path("bytes")) + " on "
                    + joined(backup.path("locations"));
        }
    }

    /** {@code shareddb backup verify}. */
    @Command(name = "verify", description = "Loads a backup into a scratch engine and compares rows and checksums.")
    static final class Verify extends ChangeCommand {
        @Parameters(paramLabel = "BACKUP", description = WHICH)
        private String backup = "";

        @Override
        ApiRequest request() {
            return ApiRequest.change("POST", path(backup) + "/verify", null);
        }

        @Override
        boolean isLong() {
            return true;
        }

        @Override
        String sentence(JsonNode result) {
            return verified(result);
        }
    }

    /** {@code shareddb backup delete}. */
    @Command(name = "delete", description = "Erases a backup from its node and from the bucket.")
    static final class Delete extends ChangeCommand {
        @Parameters(paramLabel = "BACKUP", description = WHICH)
        private String backup = "";

        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Override
        ApiRequest request() {
            return ApiRequest.change("DELETE", path(backup), null);
        }

        @Override
        void confirm(Output output) {
            confirmation.ask(output, "The backup " + backup + " is erased for good.");
        }

        @Override
        String sentence(JsonNode result) {
            return backup + " is deleted";
        }
    }

    /** {@code shareddb backup download}. */
    @Command(name = "download", description = "Saves a backup's file. Run it again to resume.")
    static final class Download extends ClusterCommand {
        @Parameters(paramLabel = "BACKUP", description = WHICH)
        private String backup = "";

        @Option(names = "--to", paramLabel = "PATH", description = "A file or a directory. Default: this directory.")
        private Path to = Path.of("");

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException, IOException {
            JsonNode manifest = cluster.call(ApiRequest.get(path(backup)));
            Path target = Files.isDirectory(to)
                    ? to.resolve(Path.of(manifest.path("file").asText()).getFileName())
                    : to;
            Path part = Path.of(target + ".part");
            if (Files.notExists(part)) {
                Files.move(
                        Files.createTempFile(part.toAbsolutePath().getParent(), "", ""), part); // for its owner alone
            }
            if (Files.size(part) < manifest.path("bytes").asLong()) {
                try (InputStream in = cluster.stream(ApiRequest.get(path(backup) + "/file")
                                .header("Range", "bytes=" + Files.size(part) + "-"));
                        OutputStream out = Files.newOutputStream(part, StandardOpenOption.APPEND)) {
                    in.transferTo(out);
                }
            }
            if (!sha256(part).equals(manifest.path("sha256").asText())) {
                Files.delete(part);
                throw new IOException("the download does not match the manifest, and was deleted");
            }
            Files.move(part, target, StandardCopyOption.REPLACE_EXISTING);
            output.answer(manifest, target.toString());
            return ExitCodes.OK;
        }

        private static String sha256(Path file) throws IOException {
            try (DigestInputStream in = new DigestInputStream(Files.newInputStream(file), Digests.newSha256())) {
                in.transferTo(OutputStream.nullOutputStream());
                return HexFormat.of().formatHex(in.getMessageDigest().digest());
            }
        }
    }

    /** {@code shareddb backup upload}. */
    @Command(name = "upload", description = "Stores a dump and checks it in a scratch engine. Restores nothing.")
    static final class Upload extends ChangeCommand {
        @Parameters(paramLabel = "FILE", description = "SQL; it may be compressed with gzip and encrypted with gpg.")
        private Path file = Path.of("");

        @Option(names = "--database", paramLabel = "NAME", description = "For a dump without USE.")
        private @Nullable String database;

        @Override
        ApiRequest request() {
            try {
                return ApiRequest.change("POST", ALL + "/upload", HttpRequest.BodyPublishers.ofFile(file))
                        .with("name", file.getFileName())
                        .with("database", database)
                        .within(Duration.ofDays(1));
            } catch (FileNotFoundException e) {
                throw new CommandException(ExitCodes.USAGE, "there is no file " + file);
            }
        }

        @Override
        String sentence(JsonNode result) {
            return verified(result);
        }
    }

    /** {@code shareddb backup schedule}. */
    @Command(name = "schedule", description = "Changes when backups are made, and how many of those are kept.")
    static final class Schedule extends ChangeCommand {
        @Option(names = "--at", paramLabel = "TIMES", description = "In UTC: 03:00, or 03:00,15:00; or off.")
        private Optional<String> at = Optional.empty();

        @Option(names = "--keep", paramLabel = "COUNT", description = "How many scheduled backups are kept.")
        private Optional<Integer> keep = Optional.empty();

        @Option(
                names = "--verify",
                arity = "0..1",
                fallbackValue = "true",
                paramLabel = "BOOLEAN",
                description = "Whether each is verified.")
        private Optional<Boolean> verify = Optional.empty();

        @Override
        ApiRequest request() {
            Map<String, Object> body = new HashMap<>();
            at.ifPresent(value -> body.put("at", value));
            keep.ifPresent(value -> body.put("keep", value));
            verify.ifPresent(value -> body.put("verify", value));
            if (body.isEmpty()) {
                throw new CommandException(ExitCodes.USAGE, "nothing to change (expected: --at, --keep or --verify)");
            }
            return ApiRequest.change("PUT", ALL + "/schedule", body);
        }

        @Override
        String sentence(JsonNode result) {
            return "the schedule is saved";
        }
    }
}
