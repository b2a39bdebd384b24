/** Adapts a running node to its load: group commit, parallel apply, flow control and shared global variables. */
@NullMarked
package io.shareddb.cluster.role.tuning;

import org.jspecify.annotations.NullMarked;
