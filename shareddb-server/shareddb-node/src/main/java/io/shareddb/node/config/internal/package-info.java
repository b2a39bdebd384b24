/** Reads and validates the settings. Start at {@link NodeConfig}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.node.config.internal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
