/** Authenticates clients against the accounts of the engine. Start at {@link EngineAccounts}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mysql.accounts;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
