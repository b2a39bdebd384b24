/** Reads and validates the settings. Start at {@link NodeConfig}. */
@NullMarked
package io.shareddb.node.config.internal;

import org.jspecify.annotations.NullMarked;
