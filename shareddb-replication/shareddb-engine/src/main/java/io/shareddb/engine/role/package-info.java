/** The types that the cluster and the proxy exchange to describe a node's role and its client sessions. */
@NullMarked
package io.shareddb.engine.role;

import org.jspecify.annotations.NullMarked;
