/**
 * The MySQL endpoint of a node. It authenticates clients, routes each statement to an engine that may run it, and holds
 * the OK of a commit until the Raft log has committed the transaction. Start at
 * {@link io.shareddb.proxy.mysql.MySqlProxy}. This module's DESIGN.md describes the phases of a session and the rules.
 */
@NullMarked
package io.shareddb.proxy.mysql;

import org.jspecify.annotations.NullMarked;
