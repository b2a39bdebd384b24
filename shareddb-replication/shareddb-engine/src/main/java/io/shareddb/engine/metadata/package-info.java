/** The interfaces through which the cluster stores its own data. Start at {@link MetadataStore}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.metadata;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
