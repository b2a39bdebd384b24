/**
 * Statements that the proxy answers itself: its own variables, {@code KILL}, the process list and the binlog.
 */
@NullMarked
package io.shareddb.proxy.mysql.local;

import org.jspecify.annotations.NullMarked;
