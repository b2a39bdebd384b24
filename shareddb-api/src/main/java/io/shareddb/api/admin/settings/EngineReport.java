package io.shareddb.api.admin.settings;

import org.jspecify.annotations.Nullable;

/**
 * The part of a node's report that concerns the engine settings.
 *
 * @param stored the node's copy of the cluster's values
 * @param engine null if the node has not examined an engine since its start
 */
public record EngineReport(StoredValues stored, @Nullable EngineValues engine) {}
