/** Node settings and client access rules, and cluster-wide changes to them at runtime. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.admin.settings;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
