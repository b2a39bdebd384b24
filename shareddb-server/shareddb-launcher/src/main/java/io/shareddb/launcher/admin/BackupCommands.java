package io.shareddb.launcher.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.shareddb.launcher.admin.ChangeCommand.DestructiveCommand;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.terminal.Column;
import io.shareddb.launcher.terminal.CommandException;
import io.shareddb.launcher.terminal.ExitCodes;
import io.shareddb.launcher.terminal.Output;
import io.shareddb.launcher.terminal.ValueFormats;
import io.shareddb.log.io.Sha256;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code shareddb backup}. */
final class BackupCommands {
    private static final String BACKUPS_PATH = "/v1/backups";
    private static final String BACKUP_DESCRIPTION = "The ID of the backup, or its name if the name is unique.";
    private static final List<Column> COLUMNS = List.of(
            Column.of("ID", "/id"),
            Column.of("NAME", "/name"),
            Column.of("CREATED", "/at").formattedWith(ValueFormats::time),
            Column.of("SEQ", "/seq"),
            Column.of("FORMAT", "/file").formattedWith(file -> file.asText().split("\\.", -1)[1]),
            Column.of("SIZE", "/bytes").formattedWith(ValueFormats::bytes),
            Column.of("VERIFIED", "/verification/state"),
            Column.of("LOCATIONS", "/locations").formattedWith(ValueFormats::list));

    private BackupCommands() {}

    static CommandLine group() {
        return CommandGroup.of(
                "backup",
                "Create, verify, transfer and schedule backups.",
                new Listing(),
                new Show(),
                new Create(),
                new Verify(),
                new Delete(),
                new Download(),
                new Upload(),
                new Schedule());
    }

    static String path(String backup) {
        return BACKUPS_PATH + "/" + ApiRequest.encode(backup);
    }

    /** Describes the range of point-in-time recovery, the newest backup and the next one. */
    static String summary(JsonNode overview) {
        JsonNode coverage = overview.path("coverage");
        JsonNode next = overview.at("/schedule/next");
        Optional<JsonNode> newest = overview.path("items")
                .valueStream()
                .filter(item -> item.hasNonNull("seq"))
                .findFirst();
        return (coverage.isObject()
                        ? "Point-in-time recovery is possible back to " + ValueFormats.time(coverage.path("from"))
                                + " (transaction " + coverage.path("fromSeq").asText() + ")."
                        : "Point-in-time recovery is not available: it needs a backup within the transaction history.")
                + newest.map(last -> " Newest backup: " + ValueFormats.time(last.path("at")) + ".")
                        .orElse(" No reachable node has a backup of this cluster.")
                + (next.isTextual()
                        ? " Next backup: " + ValueFormats.time(next) + "."
                        : " No backup is scheduled (BACKUP_AT is off).")
                + newest.map(BackupCommands::describeDifferences).orElse("");
    }

    private static String describeDifferences(JsonNode backup) {
        return backup.at("/source/differences")
                .valueStream()
                .map(text -> "%n%s is not exact: %s."
                        .formatted(backup.path("id").asText(), text.asText().replaceAll("\\p{Cc}", "?")))
                .collect(Collectors.joining());
    }

    private static String verifiedMessage(JsonNode backup) {
        return (backup.path("id").asText() + " is verified. "
                                + backup.at("/verification/reason").asText(""))
                        .strip()
                + describeDifferences(backup);
    }

    @Command(name = "list", description = "List the backups on all nodes and in the bucket.")
    static final class Listing extends ApiCommand {
        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            JsonNode response = cluster.call(ApiRequest.get(BACKUPS_PATH));
            output.printList(response, response.path("items"), COLUMNS);
            if (output.isHumanReadable()) {
                output.terminal().print(System.lineSeparator() + summary(response));
                ClusterSummary.describeBackups(response.path("status")).forEach(output.terminal()::print);
                JsonNode archive = response.path("archive");
                ClusterSummary.describeArchive(archive).ifPresent(output.terminal()::print);
                if (!archive.path("problem").asText().isEmpty()) {
                    output.terminal()
                            .print("Archiving needs attention: "
                                    + archive.path("problem").asText());
                }
                response.path("warnings").forEach(warning -> output.terminal().print(warning.asText()));
            }
            return ExitCodes.OK;
        }
    }

    @Command(name = "show", description = "Show a backup, and the settings that it has stored.")
    static final class Show extends ApiCommand {
        private static final List<Column> SETTING_COLUMNS =
                List.of(Column.of("SETTING", "/name"), Column.of("VALUE", "/value"), Column.of("OF", "/of"));

        @Parameters(paramLabel = "BACKUP", description = BACKUP_DESCRIPTION)
        private String backup = "";

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException {
            JsonNode manifest = cluster.call(ApiRequest.get(path(backup)));
            output.printList(manifest, List.of(manifest), COLUMNS);
            JsonNode configuration = manifest.path("configuration");
            ArrayNode settings = listSettings(configuration);
            output.printSection(settings, SETTING_COLUMNS);
            if (output.isHumanReadable() && settings.isEmpty()) {
                String reason = configuration.isObject() ? "No setting was changed." : "The backup has no settings.";
                output.terminal().print(System.lineSeparator() + reason);
            }
            return ExitCodes.OK;
        }

        private static ArrayNode listSettings(JsonNode configuration) {
            ArrayNode rows = JsonNodeFactory.instance.arrayNode();
            for (String part : List.of("node", "engine", "replicated")) {
                String owner = part.equals("node") ? "node" : "engine";
                configuration.path(part).forEachEntry((name, value) -> addRow(rows, name, value.asText(), owner));
            }
            configuration.path("withheld").forEach(name -> addRow(rows, name.asText(), "(withheld)", "engine"));
            return rows;
        }

        private static void addRow(ArrayNode rows, String name, String value, String owner) {
            rows.addObject().put("name", name).put("value", value).put("of", owner);
        }
    }

    @Command(name = "create", description = "Back up all databases without blocking writes.")
    static final class Create extends ChangeCommand {
        @Option(names = "--name", paramLabel = "NAME", description = "A name for the backup.")
        private String name = "";

        @Option(
                names = "--node",
                paramLabel = "NODE",
                description = "The node that creates and stores the backup. Default: a follower.")
        private String node = "";

        @Option(names = "--verify", description = "Verify the new backup in a scratch engine.")
        private boolean verify;

        @Option(
                names = "--format",
                paramLabel = "FORMAT",
                description = "For MariaDB and MySQL: snapshot or sql. Default: BACKUP_FORMAT.")
        private Optional<String> format = Optional.empty();

        @Override
        Change change() {
            Map<String, Object> body = new HashMap<>(Map.of("name", name, "node", node, "verify", verify));
            format.ifPresent(value -> body.put("format", value));
            ApiRequest request = ApiRequest.change("POST", BACKUPS_PATH, body);
            return new Change(request, this::successMessage).longRunning();
        }

        private String successMessage(JsonNode backup) {
            return backup.path("id").asText() + " contains the data up to transaction "
                    + backup.path("seq").asText() + ": " + ValueFormats.bytes(backup.path("bytes")) + " on "
                    + ValueFormats.list(backup.path("locations")) + describeDifferences(backup);
        }
    }

    @Command(name = "verify", description = "Verify the rows and checksums of a backup in a scratch engine.")
    static final class Verify extends ChangeCommand {
        @Parameters(paramLabel = "BACKUP", description = BACKUP_DESCRIPTION)
        private String backup = "";

        @Option(
                names = "--database",
                paramLabel = "NAME",
                description = "The database for an uploaded dump that turned out to name none.")
        private @Nullable String database;

        @Override
        Change change() {
            ApiRequest request =
                    ApiRequest.change("POST", path(backup) + "/verify", null).withParameter("database", database);
            return new Change(request, BackupCommands::verifiedMessage).longRunning();
        }
    }

    @Command(name = "delete", description = "Delete a backup from its node and from the bucket.")
    static final class Delete extends DestructiveCommand {
        @Parameters(paramLabel = "BACKUP", description = BACKUP_DESCRIPTION)
        private String backup = "";

        @Override
        Change change() {
            return new Change(ApiRequest.change("DELETE", path(backup), null), result -> backup + " is deleted")
                    .destructive("This permanently deletes the backup " + backup + ".");
        }
    }

    @Command(
            name = "download",
            description = {"Download the file of a backup.", "Run the command again to resume an interrupted download."
            })
    static final class Download extends ApiCommand {
        @Parameters(paramLabel = "BACKUP", description = BACKUP_DESCRIPTION)
        private String backup = "";

        @Option(
                names = "--to",
                paramLabel = "PATH",
                description = "The target file or directory. Default: the current directory.")
        private Path destination = Path.of("");

        @Override
        int run(ManagementClient cluster, Output output) throws InterruptedException, IOException {
            JsonNode manifest = cluster.call(ApiRequest.get(path(backup)));
            Path target = Files.isDirectory(destination)
                    ? destination.resolve(
                            Path.of(manifest.path("file").asText()).getFileName())
                    : destination;
            Path partialFile = Path.of(target + ".part");
            if (Files.notExists(partialFile)) {
                // A temporary file is readable only by its owner.
                Files.move(Files.createTempFile(partialFile.toAbsolutePath().getParent(), "", ""), partialFile);
            }
            if (Files.size(partialFile) < manifest.path("bytes").asLong()) {
                try (InputStream in = cluster.stream(ApiRequest.get(path(backup) + "/file")
                                .withHeader("Range", "bytes=" + Files.size(partialFile) + "-"));
                        OutputStream out = Files.newOutputStream(partialFile, StandardOpenOption.APPEND)) {
                    in.transferTo(out);
                }
            }
            if (!Sha256.hex(Files.newInputStream(partialFile))
                    .equals(manifest.path("sha256").asText())) {
                Files.delete(partialFile);
                throw new IOException(
                        "the downloaded file does not match the backup's checksum and was deleted. Run the"
                                + " command again.");
            }
            Files.move(partialFile, target, StandardCopyOption.REPLACE_EXISTING);
            output.printMessage(manifest, target.toString());
            return ExitCodes.OK;
        }
    }

    @Command(
            name = "upload",
            description = {
                "Upload a backup file or an SQL dump.",
                "The node verifies the dump in a scratch engine. The data of the cluster does not"
                        + " change until you run 'shareddb cluster restore'."
            })
    static final class Upload extends ChangeCommand {
        @Parameters(
                paramLabel = "FILE",
                description = "A downloaded backup, or a dump of MariaDB or MySQL. It may use zip, gzip, zstd, xz,"
                        + " bzip2 and gpg.")
        private Path file = Path.of("");

        @Option(
                names = "--database",
                paramLabel = "NAME",
                description = "The database for a dump that has no USE statement.")
        private @Nullable String database;

        @Override
        Change change() {
            if (Files.exists(file) && !Files.isRegularFile(file)) { // An upload states its size in advance.
                throw new CommandException(ExitCodes.USAGE, file + " (expected: a file, not a pipe or a directory)");
            }
            try {
                ApiRequest request = ApiRequest.change(
                                "POST", BACKUPS_PATH + "/upload", HttpRequest.BodyPublishers.ofFile(file))
                        .withParameter("name", file.getFileName())
                        .withParameter("database", database)
                        .withTimeout(Duration.ofDays(1));
                return new Change(request, BackupCommands::verifiedMessage);
            } catch (FileNotFoundException e) {
                throw new CommandException(ExitCodes.USAGE, file + " (expected: a readable file)");
            }
        }
    }

    @Command(name = "schedule", description = "Change the backup schedule and the retention.")
    static final class Schedule extends ChangeCommand {
        @Option(
                names = "--at",
                paramLabel = "TIMES",
                description = "The times of day in UTC, such as 3:00 or 3:00,15:00, or off.")
        private Optional<String> times = Optional.empty();

        @Option(names = "--keep", paramLabel = "COUNT", description = "The number of scheduled backups to keep.")
        private Optional<Integer> keepCount = Optional.empty();

        @Option(
                names = "--verify",
                arity = "0..1",
                fallbackValue = "true",
                paramLabel = "BOOLEAN",
                description = "Whether to verify each scheduled backup.")
        private Optional<String> verify = Optional.empty();

        @Override
        Change change() {
            Map<String, Object> body = new HashMap<>();
            times.ifPresent(value -> body.put("at", value));
            keepCount.ifPresent(value -> body.put("keep", value));
            verify.ifPresent(value -> body.put("verify", OptionValues.parseBoolean("--verify", value)));
            if (body.isEmpty()) {
                throw new CommandException(ExitCodes.USAGE, "no option was given (expected: --at, --keep or --verify)");
            }
            ApiRequest request = ApiRequest.change("PUT", BACKUPS_PATH + "/schedule", body);
            return new Change(request, Schedule::savedMessage);
        }

        private static String savedMessage(JsonNode result) {
            JsonNode missing = result.path("missing");
            return "The backup schedule is saved."
                    + (missing.isEmpty() ? "" : " It has not reached " + ValueFormats.list(missing) + " yet.");
        }
    }
}
