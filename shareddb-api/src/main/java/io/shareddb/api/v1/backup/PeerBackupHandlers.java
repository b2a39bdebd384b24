package io.shareddb.api.v1.backup;

import io.shareddb.api.admin.backup.store.Backup;
import io.shareddb.api.admin.backup.store.DirectoryStore;
import io.shareddb.api.admin.backup.store.PeerStore;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.Request;
import io.shareddb.api.http.endpoint.Response;
import java.io.IOException;
import java.util.Map;

/** Serves this node's backup directory to the {@link PeerStore} of other nodes. Thread-safe. */
record PeerBackupHandlers(DirectoryStore directory) {

    static final String FILE_MEDIA_TYPE = "application/octet-stream";
    static final String DELETE_PREVIEW = "The backup will be deleted from all locations.";

    /**
     * Returns a handler that passes requests for this node's directory to {@code local}, and others to {@code cluster}.
     */
    static Endpoint.Handler dispatch(Endpoint.Handler local, Endpoint.Handler cluster) {
        return request -> (request.flag(PeerStore.LOCAL_ONLY_PARAMETER) ? local : cluster).handle(request);
    }

    Response list(Request request) throws IOException {
        return Response.json(directory.list());
    }

    Response manifest(Request request) throws IOException {
        return Response.json(directory.manifest(request.path("id")));
    }

    /** Returns one chunk of a backup's file, from the start of the requested range. */
    Response read(Request request) throws IOException {
        Backup backup = directory.manifest(request.path("id"));
        long offset = ByteRange.of(request, backup.bytes()).map(ByteRange::from).orElse(0L);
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
