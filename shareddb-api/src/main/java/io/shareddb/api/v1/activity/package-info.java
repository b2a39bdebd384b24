/** The endpoints for sessions and statement statistics. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.v1.activity;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
