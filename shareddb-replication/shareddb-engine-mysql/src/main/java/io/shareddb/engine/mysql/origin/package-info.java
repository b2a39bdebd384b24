/** Who made a transaction. The log does not say; the node that took the commit keeps it in files of its own. */
@NullMarked
package io.shareddb.engine.mysql.origin;

import org.jspecify.annotations.NullMarked;
