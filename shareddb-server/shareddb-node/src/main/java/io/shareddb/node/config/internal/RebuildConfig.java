package io.shareddb.node.config.internal;

import io.shareddb.api.admin.backup.archive.RebuildSource;
import io.shareddb.api.admin.backup.store.ObjectStore;

/**
 * The archive from which a new cluster takes its data.
 *
 * @param at the requested state, in the syntax of {@link RebuildSource#POINT}
 */
public record RebuildConfig(ObjectStore source, String at) {}
