/** Authenticates clients against the accounts of the engine. Start at {@link EngineAccounts}. */
@NullMarked
package io.shareddb.proxy.mysql.accounts;

import org.jspecify.annotations.NullMarked;
