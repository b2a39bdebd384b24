/** Application secrets, which the cluster stores in encrypted form. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.admin.secret;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
