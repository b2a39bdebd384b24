package io.shareddb.node.config.internal;

import io.shareddb.api.admin.backup.archive.RequestedState;
import io.shareddb.api.admin.backup.store.ObjectStore;

/**
 * The archive from which a new cluster takes its data, and the requested state.
 *
 * @param acceptsRecomputed whether the rebuild may replay a statement that can compute other rows than the original
 * @param restoresSettings whether the new cluster starts with the archived live settings
 */
public record RebuildConfig(
        ObjectStore source, RequestedState at, boolean acceptsRecomputed, boolean restoresSettings) {}
