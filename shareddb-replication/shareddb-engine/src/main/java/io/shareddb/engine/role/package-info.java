/** A node's role and its client sessions: the types that the cluster and a proxy exchange. */
@NullMarked
package io.shareddb.engine.role;

import org.jspecify.annotations.NullMarked;
