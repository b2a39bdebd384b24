/** The hook with which an embedder observes, refuses or rewrites statements. Start at {@link StatementListener}. */
@NullMarked
package io.shareddb.proxy.mysql.listener;

import org.jspecify.annotations.NullMarked;
