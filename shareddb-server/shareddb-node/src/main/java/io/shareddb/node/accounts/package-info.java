/** Resets passwords, and looks up accounts on other nodes. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.node.accounts;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
