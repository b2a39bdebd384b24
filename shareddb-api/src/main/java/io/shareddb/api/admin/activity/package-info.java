/** The current and recent activity of the database: sessions and statements. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.admin.activity;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
