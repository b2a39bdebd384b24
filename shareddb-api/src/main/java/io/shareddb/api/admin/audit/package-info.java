/** The audit log: a tamper-evident record of changes made through the management API. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.admin.audit;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
