package io.shareddb.api.v1.backup;

import io.shareddb.api.admin.backup.BackupFeature;
import io.shareddb.api.http.endpoint.Endpoint;
import io.shareddb.api.http.endpoint.EndpointGroup;
import io.shareddb.api.v1.cluster.OperationEndpoints;
import java.util.List;

/** Creates the endpoints for backups, restores and branches. */
public final class BackupRoutes {
    private BackupRoutes() {}

    /**
     * Returns the endpoints that serve {@code feature}.
     *
     * @param changeSettings the endpoint {@code PATCH /v1/settings}, which stores a changed schedule
     */
    public static List<EndpointGroup> of(
            BackupFeature feature, OperationEndpoints operations, Endpoint changeSettings) {
        return List.of(
                new BackupEndpoints(feature, operations, changeSettings), new RestoreEndpoints(feature, operations));
    }
}
