package io.shareddb.node.config.internal;

import io.shareddb.api.admin.backup.archive.RequestedState;
import io.shareddb.api.admin.backup.store.ObjectStore;

/** The archive from which a new cluster takes its data, and the requested state. */
public record RebuildConfig(ObjectStore source, RequestedState at) {}
