/** The messages of MongoDB's wire protocol. The classes scan bytes in place, and know no connections. */
@NullMarked
package io.shareddb.engine.mongodb.wire;

import org.jspecify.annotations.NullMarked;
