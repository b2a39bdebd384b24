/** The interfaces through which the cluster stores its own data. Start at {@link MetadataStore}. */
@NullMarked
package io.shareddb.api.admin.metadata;

import org.jspecify.annotations.NullMarked;
