/** The interfaces through which the cluster stores its own data. Start at {@link MetadataStore}. */
@NullMarked
package io.shareddb.engine.metadata;

import org.jspecify.annotations.NullMarked;
