/**
 * The engine settings that a cluster shares. A family implements {@link
 * io.shareddb.engine.settings.EngineConfigurator}, and the node implements {@link
 * io.shareddb.engine.settings.ClusterSettings}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.settings;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
