package io.shareddb.api.v1.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.shareddb.api.admin.Json;
import io.shareddb.api.admin.backup.BackupFeature;
import io.shareddb.api.admin.backup.BackupSchedule;
import io.shareddb.api.admin.backup.BackupStarter;
import io.shareddb.api.admin.backup.Backups;
import io.shareddb.api.admin.backup.RestorePointResolver;
import io.shareddb.api.admin.backup.Verifications;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.BackupCatalog;
import io.shareddb.api.admin.backup.store.DirectoryStore;
import io.shareddb.api.admin.backup.store.PeerStore;
import io.shareddb.api.admin.backup.store.StoredBackup;
import io.shareddb.api.admin.monitor.ArchiveStatus;
import io.shareddb.api.admin.monitor.BackupStatus;
import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.api.admin.operation.OperationRegistry.Task;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.Endpoint.Routing;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.api.v1.cluster.OperationEndpoints;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints for backups. Most require the admin scope, because a backup file contains all data and the password
 * hashes.
 */
public final class BackupEndpoints implements EndpointGroup {
    private static final String BACKUPS_PATH = "/v1/backups";
    private static final String BACKUP_PATH = BACKUPS_PATH + "/{id}";

    private static final String NAME_SYNTAX = "at most 100 printable characters";
    private static final Pattern VALID_NAME = Pattern.compile("[^\\p{C}]{0,100}");

    private final BackupFeature feature;
    private final BackupCatalog catalog;
    private final OperationEndpoints operations;
    private final Endpoint changeSettings;

    record Schedule(
            String at, int keep, boolean verify, @Nullable String next) {}

    record Storage(long usedBytes, long freeBytes) {}

    record Overview(
            List<ObjectNode> items,
            BackupStatus status,
            Schedule schedule,
            Storage storage,
            RestorePointResolver.@Nullable Coverage coverage,
            @Nullable ArchiveStatus archive,
            List<String> warnings) {}

    /**
     * Creates the endpoints.
     *
     * @param changeSettings the endpoint {@code PATCH /v1/settings}, which stores a changed schedule
     */
    public BackupEndpoints(BackupFeature feature, OperationEndpoints operations, Endpoint changeSettings) {
        this.feature = feature;
        this.catalog = feature.catalog();
        this.operations = operations;
        this.changeSettings = changeSettings;
    }

    @Override
    public List<Endpoint> endpoints() {
        PeerBackupHandlers peer = new PeerBackupHandlers(catalog.directory());
        return List.of(
                Endpoint.get(BACKUPS_PATH, Scope.READ, localOrCluster(peer::list, this::list)),
                Endpoint.post(BACKUPS_PATH, Scope.OPERATE, this::create),
                Endpoint.of("PUT", BACKUPS_PATH + "/schedule", Scope.ADMIN, this::updateSchedule)
                        .routedTo(Routing.LEADER),
                Endpoint.post(BACKUPS_PATH + "/upload", Scope.ADMIN, (Endpoint.UploadHandler) this::upload),
                Endpoint.get(
                        BACKUP_PATH, Scope.ADMIN, translateStoreErrors(localOrCluster(peer::manifest, this::manifest))),
                Endpoint.delete(
                        BACKUP_PATH, Scope.ADMIN, translateStoreErrors(localOrCluster(peer::delete, this::delete))),
                Endpoint.get(
                        BACKUP_PATH + "/file",
                        Scope.ADMIN,
                        translateStoreErrors(localOrCluster(peer::read, this::download))),
                Endpoint.post(BACKUP_PATH + "/verify", Scope.OPERATE, this::verify));
    }

    /**
     * Returns a handler that passes requests for this node's directory to {@code local}, and others to {@code cluster}.
     */
    private static Endpoint.Handler localOrCluster(Endpoint.Handler local, Endpoint.Handler cluster) {
        return request -> (request.flag(ForwardedRequest.LOCAL_ONLY) ? local : cluster).handle(request);
    }

    private static Endpoint.Handler translateStoreErrors(Endpoint.Handler handler) {
        return request -> {
            try {
                return handler.handle(request);
            } catch (NoSuchFileException e) {
                throw new ProblemException(Problem.notFound(BACKUPS_PATH + "/" + request.path("id")));
            } catch (IOException e) {
                throw new ProblemException(Problem.unavailable(String.valueOf(e.getMessage())));
            }
        };
    }

    private Response list(Request request) throws IOException, InterruptedException {
        BackupCatalog.Listing listing = catalog.list();
        BackupSchedule schedule = feature.schedule();
        return Response.json(new Overview(
                listing.items().stream().map(StoredBackup::view).toList(),
                feature.status(),
                new Schedule(
                        BackupSchedule.formatTimes(schedule.times()),
                        schedule.keep(),
                        schedule.verify(),
                        schedule.next(Instant.now()).map(Instant::toString).orElse(null)),
                new Storage(
                        listing.items().stream()
                                .mapToLong(item -> item.backup().bytes())
                                .sum(),
                        catalog.directory().freeBytes()),
                feature.resolver().coverage(listing).orElse(null),
                feature.archiveStatus().orElse(null),
                listing.warnings()));
    }

    /** Starts a backup on this node, or forwards the request to the node that will create it. */
    private Response create(Request request) {
        ObjectNode body = (ObjectNode) request.json();
        Backup.Kind kind = body.path("scheduled").asBoolean() ? Backup.Kind.scheduled : Backup.Kind.manual;
        if (kind == Backup.Kind.scheduled && !request.caller().scope().includes(Scope.ADMIN)) {
            throw new ProblemException(
                    Problem.forbidden("a scheduled backup deletes older backups, so it requires the scope admin"));
        }
        String formatText = body.path("format").asText("");
        String format = formatText.isEmpty() ? "" : Request.choice("format", formatText, List.of("sql", "snapshot"));
        Backups.BackupRequest backupRequest = new Backups.BackupRequest(
                validatedName("name", body.path("name").asText(""), kind.name()),
                kind,
                request.caller().name(),
                format.isEmpty() ? feature.prefersSnapshots() : format.equals("snapshot"));
        boolean verify = body.path("verify").asBoolean();
        BackupStarter starter = feature.starter();
        NodeView donor = starter.selectDonor(body.path("node").asText(""));
        if (format.equals("sql") && starter.isLocal(donor)) {
            feature.backups().requireSqlSupport();
        }
        if (request.dryRun()) {
            if (starter.isLocal(donor)) {
                feature.backups().requireSupport();
            }
            return Response.preview(donor.name() + " will create and store the backup. Writes continue.");
        }
        // Forwarding changes the body, so the fingerprint uses a canonical form.
        Request canonical = request.withBody(Json.toBytes(List.of(backupRequest.name(), kind, verify, format)));
        String title = "Backup " + backupRequest.name();
        return operations
                .findRetried(canonical, "backup", null)
                .orElseGet(() -> starter.isLocal(donor)
                        ? operations.start(canonical, "backup", title, null, starter.task(backupRequest, verify))
                        : Response.of(starter.forward(donor, body, request.query(), request.caller())));
    }

    private Response updateSchedule(Request request) throws Exception {
        Map<String, JsonNode> settings = new HashMap<>();
        request.json().forEachEntry((field, value) -> settings.put("BACKUP_" + field.toUpperCase(Locale.ROOT), value));
        settings.computeIfPresent("BACKUP_AT", (_, at) -> at.isNull() ? at : normalizeTimes(at.asText()));
        JsonNode keep = settings.get("BACKUP_KEEP");
        if (keep != null && !keep.isNull() && (keep.asLong() < 1 || keep.asLong() > BackupSchedule.MAX_KEEP)) {
            throw new ProblemException(
                    Problem.invalid("keep", keep.asText(), "a number from 1 to " + BackupSchedule.MAX_KEEP));
        }
        return changeSettings.handler().handle(request.withBody(Json.toBytes(settings)));
    }

    /** Reports invalid times as a problem of this request's field instead of the setting. */
    private static JsonNode normalizeTimes(String text) {
        return TextNode.valueOf(BackupSchedule.formatTimes(BackupSchedule.parseTimes(text)
                .orElseThrow(() -> new ProblemException(Problem.invalid("at", text, BackupSchedule.TIMES_SYNTAX)))));
    }

    private Response upload(Request request) throws IOException, InterruptedException {
        Backups.BackupRequest backupRequest = new Backups.BackupRequest(
                validatedName("name", request.query("name").orElse(""), "dump"),
                Backup.Kind.uploaded,
                request.caller().name(),
                /* snapshot= */ false);
        String database = validatedName("database", request.query("database").orElse(""), "");
        feature.requireScratchProgram(); // Fails early, before the client sends the file.
        if (request.dryRun()) {
            // Drain the body, or the client may miss the response.
            request.body().transferTo(OutputStream.nullOutputStream());
            return Response.preview("The file will be stored and verified, but not restored.");
        }
        StoredBackup received = feature.jobs()
                .run(Optional.empty(), job -> feature.backups().receive(backupRequest, database, request.body(), job));
        try {
            Request canonical = request.withBody(Json.toBytes(received.backup().bytes()));
            Optional<Response> retried = operations.findRetried(canonical, "upload", null);
            if (retried.isPresent()) {
                received.delete();
                return retried.get();
            }
            return operations.start(
                    canonical,
                    "upload",
                    "Verify " + backupRequest.name(),
                    null,
                    feature.jobs()
                            .task(job -> feature.backups().accept(received, job).view()));
        } catch (ProblemException e) {
            received.delete(); // Otherwise the file would stay forever without being verified.
            throw e;
        }
    }

    private static String validatedName(String field, String given, String defaultName) {
        if (!VALID_NAME.matcher(given).matches()) {
            throw new ProblemException(Problem.badRequest("the " + field + " must have " + NAME_SYNTAX)
                    .inField(field, NAME_SYNTAX));
        }
        return given.isBlank() ? defaultName : given;
    }

    private Response manifest(Request request) throws IOException {
        StoredBackup stored = catalog.find(request.path("id"));
        return Response.json(new StoredBackup(stored.manifest(), stored.stores()).view());
    }

    private Response delete(Request request) throws IOException {
        StoredBackup stored = catalog.find(request.path("id"));
        if (request.dryRun()) {
            return Response.preview(PeerBackupHandlers.DELETE_PREVIEW);
        }
        stored.delete();
        return Response.noContent();
    }

    private Response download(Request request) throws IOException {
        StoredBackup stored = catalog.find(request.path("id"));
        Backup backup = stored.backup();
        Optional<ByteRange> requestedRange = ByteRange.of(request, backup.bytes());
        ByteRange range = requestedRange.orElse(new ByteRange(0, backup.bytes()));
        Map<String, String> headers = new HashMap<>();
        headers.put("Content-Disposition", "attachment; filename=\"" + backup.file() + "\"");
        headers.put("Content-Length", String.valueOf(range.to() - range.from()));
        headers.put("Accept-Ranges", "bytes");
        headers.put("ETag", "\"" + backup.id() + "\"");
        requestedRange.ifPresent(part ->
                headers.put("Content-Range", "bytes " + part.from() + "-" + (part.to() - 1) + "/" + backup.bytes()));
        return new Response.Streamed(
                PeerBackupHandlers.FILE_MEDIA_TYPE,
                headers,
                out -> stored.open(range.from(), range.to(), offset -> {}).transferTo(out));
    }

    private Response verify(Request request) {
        StoredBackup stored = catalog.find(request.path("id"));
        if (stored.stores().get(0) instanceof PeerStore peerStore) {
            return Response.of(peerStore.verify(stored.backup(), request.query(), request.caller()));
        }
        feature.requireScratchProgram();
        String database = validatedName("database", request.query("database").orElse(""), "");
        if (!database.isEmpty()) {
            return operations
                    .findRetried(request, "upload", null)
                    .orElseGet(() -> completeUpload(request, stored, database));
        }
        if (request.dryRun()) {
            return Response.preview(
                    "The backup will be loaded into a scratch engine. The cluster's data does not change.");
        }
        return operations.start(
                request,
                Verifications.KIND,
                "Verify " + stored.backup().name(),
                null,
                feature.verifications().task(stored));
    }

    private Response completeUpload(Request request, StoredBackup stored, String database) {
        if (!request.caller().scope().includes(Scope.ADMIN)) {
            throw new ProblemException(Problem.forbidden("naming the database of a dump requires the scope admin"));
        }
        String name = stored.backup().name();
        if (!stored.backup().verification().awaitsDatabase()) {
            throw new ProblemException(Problem.conflict(name + " is not an uploaded dump that lacks a database"));
        }
        if (request.dryRun()) {
            return Response.preview("The dump will be verified with the database " + database + ", but not restored.");
        }
        Task task = feature.jobs()
                .task(job -> feature.backups()
                        .acceptWithDatabase(stored, database, job)
                        .view());
        return operations.start(request, "upload", "Verify " + name, null, task);
    }

    /** Serves this node's backup directory to the {@link PeerStore} of other nodes. Thread-safe. */
    private record PeerBackupHandlers(DirectoryStore directory) {

        static final String FILE_MEDIA_TYPE = "application/octet-stream";
        static final String DELETE_PREVIEW = "The backup will be deleted from all locations.";

        Response list(Request request) throws IOException {
            return Response.json(directory.list());
        }

        Response manifest(Request request) throws IOException {
            return Response.json(directory.manifest(request.path("id")));
        }

        /** Returns one chunk of a backup's file, from the start of the requested range. */
        Response read(Request request) throws IOException {
            Backup backup = directory.manifest(request.path("id"));
            long offset =
                    ByteRange.of(request, backup.bytes()).map(ByteRange::from).orElse(0L);
            return new Response.Buffered(200, FILE_MEDIA_TYPE, directory.read(backup, offset), Map.of());
        }

        Response delete(Request request) throws IOException {
            if (request.dryRun()) {
                return Response.preview(DELETE_PREVIEW);
            }
            for (Backup backup : directory.list()) {
                if (backup.id().equals(request.path("id"))) {
                    directory.delete(backup);
                }
            }
            return Response.noContent();
        }
    }

    /**
     * The byte range that a {@code Range} header requests. A header that is malformed or has several ranges is ignored,
     * and the entire file is sent.
     *
     * @param from the offset of the first byte
     * @param to the offset after the last byte
     * @see <a href="https://www.rfc-editor.org/rfc/rfc9110#section-14">RFC 9110, section 14</a>
     */
    private record ByteRange(long from, long to) {
        private static final Pattern SYNTAX = Pattern.compile("bytes=(?:(\\d{1,18})-(\\d{1,18})?|-(\\d{1,18}))");

        static Optional<ByteRange> of(Request request, long size) {
            Matcher range = SYNTAX.matcher(request.query(Request.RANGE).orElse(""));
            if (!range.matches()) {
                return Optional.empty();
            }
            long from = range.group(3) == null
                    ? Long.parseLong(range.group(1))
                    : Math.max(0, size - Long.parseLong(range.group(3)));
            long to = range.group(2) == null ? size : Math.min(size, Long.parseLong(range.group(2)) + 1);
            if (from >= to) {
                throw new ProblemException(
                        new Problem(416, "bad-range", "Range not satisfiable", "the file has " + size + " bytes"));
            }
            return Optional.of(new ByteRange(from, to));
        }
    }
}
