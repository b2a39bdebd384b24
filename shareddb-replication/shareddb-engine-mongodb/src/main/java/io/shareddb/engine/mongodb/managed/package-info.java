/** A node's engine as a member of the replica set. */
@NullMarked
package io.shareddb.engine.mongodb.managed;

import org.jspecify.annotations.NullMarked;
