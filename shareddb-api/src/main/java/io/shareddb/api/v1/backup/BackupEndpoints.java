package io.shareddb.api.v1.backup;

import static io.shareddb.api.v1.backup.PeerBackupHandlers.dispatch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.shareddb.api.admin.JsonBytes;
import io.shareddb.api.admin.backup.BackupFeature;
import io.shareddb.api.admin.backup.BackupSchedule;
import io.shareddb.api.admin.backup.Backups;
import io.shareddb.api.admin.backup.RestorePointResolver;
import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.BackupCatalog;
import io.shareddb.api.admin.backup.store.PeerStore;
import io.shareddb.api.admin.backup.store.StoredBackup;
import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.Futures;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import io.shareddb.api.http.endpoint.Routing;
import io.shareddb.api.v1.cluster.OperationEndpoints;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.log.NodeId;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints for backups. Most require the admin scope, because a backup file contains all data and the password
 * hashes.
 */
final class BackupEndpoints implements EndpointGroup {
    private static final String BACKUPS_PATH = "/v1/backups";
    private static final String BACKUP_PATH = BACKUPS_PATH + "/{id}";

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
            Schedule schedule,
            Storage storage,
            RestorePointResolver.@Nullable Coverage coverage,
            List<String> warnings) {}

    BackupEndpoints(BackupFeature feature, OperationEndpoints operations, Endpoint changeSettings) {
        this.feature = feature;
        this.catalog = feature.catalog();
        this.operations = operations;
        this.changeSettings = changeSettings;
    }

    @Override
    public String openApiName() {
        return "backups";
    }

    @Override
    public List<Endpoint> endpoints() {
        PeerBackupHandlers peer = new PeerBackupHandlers(catalog.directory());
        return List.of(
                Endpoint.of("GET", BACKUPS_PATH, Scope.READ, dispatch(peer::list, this::list)),
                Endpoint.of("POST", BACKUPS_PATH, Scope.OPERATE, this::create),
                Endpoint.of("PUT", BACKUPS_PATH + "/schedule", Scope.ADMIN, this::updateSchedule)
                        .routedTo(Routing.LEADER),
                Endpoint.of("POST", BACKUPS_PATH + "/upload", Scope.ADMIN, (Endpoint.UploadHandler) this::upload),
                Endpoint.of(
                        "GET",
                        BACKUP_PATH,
                        Scope.ADMIN,
                        translateStoreErrors(dispatch(peer::manifest, this::manifest))),
                Endpoint.of(
                        "DELETE", BACKUP_PATH, Scope.ADMIN, translateStoreErrors(dispatch(peer::delete, this::delete))),
                Endpoint.of(
                        "GET",
                        BACKUP_PATH + "/file",
                        Scope.ADMIN,
                        translateStoreErrors(dispatch(peer::read, this::download))),
                Endpoint.of("POST", BACKUP_PATH + "/verify", Scope.OPERATE, this::verify));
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
        String times = schedule.times().stream().map(Object::toString).collect(Collectors.joining(","));
        return Response.json(new Overview(
                listing.items().stream().map(StoredBackup::view).toList(),
                new Schedule(
                        times.isEmpty() ? "off" : times,
                        schedule.keep(),
                        schedule.verify(),
                        schedule.next(Instant.now()).map(Instant::toString).orElse(null)),
                new Storage(
                        listing.items().stream()
                                .mapToLong(item -> item.backup().bytes())
                                .sum(),
                        catalog.directory().freeBytes()),
                feature.resolver().coverage(listing).orElse(null),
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
        Backups.BackupRequest backupRequest = new Backups.BackupRequest(
                validatedName(body.path("name").asText(""), kind.name()),
                kind,
                request.caller().name());
        NodeView node = feature.starter().selectDonor(body.path("node").asText(""));
        if (request.dryRun()) {
            return Response.preview(node.name() + " will create and store the backup. Writes continue.");
        }
        NodeId id = new NodeId(node.memberId());
        Request canonical = request.withBody(JsonBytes.of(
                // Forwarding changes the body, so the fingerprint uses a canonical form.
                List.of(backupRequest.name(), kind, body.path("verify").asBoolean())));
        return operations
                .findRetried(canonical, "backup", null)
                .orElseGet(() -> id.equals(catalog.nodes().localId())
                        ? operations.start(
                                canonical,
                                "backup",
                                "Backup " + backupRequest.name(),
                                null,
                                feature.starter()
                                        .task(backupRequest, body.path("verify").asBoolean()))
                        : forward(id, BACKUPS_PATH, request, JsonBytes.of(body.put("node", id.value()))));
    }

    private Response forward(NodeId node, String path, Request request, byte[] body) {
        return Response.of(Futures.await(catalog.nodes()
                .send(node, new ForwardedRequest("POST", path, request.query(), request.caller(), body))));
    }

    private Response updateSchedule(Request request) throws Exception {
        Map<String, JsonNode> settings = new HashMap<>();
        request.json().forEachEntry((field, value) -> settings.put("BACKUP_" + field.toUpperCase(Locale.ROOT), value));
        return changeSettings.handler().handle(request.withBody(JsonBytes.of(settings)));
    }

    private Response upload(Request request) throws IOException, InterruptedException {
        Backups.BackupRequest backupRequest = new Backups.BackupRequest(
                validatedName(request.query("name").orElse(""), "dump"),
                Backup.Kind.uploaded,
                request.caller().name());
        String database = validatedName(request.query("database").orElse(""), "");
        feature.requireScratchProgram(); // Fails early, before the client sends the file.
        if (request.dryRun()) {
            // Drain the body, or the client may miss the response.
            request.body().transferTo(OutputStream.nullOutputStream());
            return Response.preview("The file will be stored and verified, but not restored.");
        }
        StoredBackup received = feature.jobs()
                .run(Optional.empty(), job -> feature.backups().receive(backupRequest, database, request.body(), job));
        try {
            Request canonical = request.withBody(JsonBytes.of(received.backup().bytes()));
            Optional<Response> repeated = operations.findRetried(canonical, "upload", null);
            if (repeated.isPresent()) {
                received.delete();
                return repeated.get();
            }
            return operations.start(
                    canonical,
                    "upload",
                    "Verify " + backupRequest.name(),
                    null,
                    feature.jobs()
                            .task(job -> feature.backups().accept(received, job).view()));
        } catch (ProblemException e) {
            received.delete(); // No operation would verify the file, and retention would never delete it.
            throw e;
        }
    }

    private static String validatedName(String given, String defaultName) {
        if (!VALID_NAME.matcher(given).matches()) {
            throw new ProblemException(Problem.badRequest("the name must have at most 100 printable characters"));
        }
        return given.isBlank() ? defaultName : given;
    }

    private Response manifest(Request request) throws IOException {
        StoredBackup stored = catalog.find(request.path("id"));
        return Response.json(stored.view().putPOJO("tables", stored.manifest().tables()));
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
                PeerBackupHandlers.FILE_MEDIA_TYPE, headers, out -> stored.open(range.from(), range.to(), offset -> {})
                        .transferTo(out));
    }

    private Response verify(Request request) {
        StoredBackup stored = catalog.find(request.path("id"));
        if (stored.stores().get(0) instanceof PeerStore peerStore) {
            return forward(
                    peerStore.node(), BACKUPS_PATH + "/" + stored.backup().id() + "/verify", request, new byte[0]);
        }
        feature.requireScratchProgram();
        if (request.dryRun()) {
            return Response.preview(
                    "The backup will be loaded into a scratch engine. The cluster's data does not change.");
        }
        return operations.start(
                request,
                "verify",
                "Verify " + stored.backup().name(),
                null,
                feature.jobs().task(job -> feature.backups().verify(stored, job).view()));
    }
}
