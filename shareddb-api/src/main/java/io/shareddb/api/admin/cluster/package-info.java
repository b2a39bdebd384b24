/** Changes of leadership and membership, and their previews. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.admin.cluster;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
