/** Positions in the oplog, and the capture that archives it in the cluster's log. */
@NullMarked
package io.shareddb.engine.mongodb.oplog;

import org.jspecify.annotations.NullMarked;
