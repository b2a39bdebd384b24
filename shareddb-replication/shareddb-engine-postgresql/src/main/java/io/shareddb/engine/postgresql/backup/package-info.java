/** Base backups, the scratch servers that recover them to a point in time, and restores. */
@NullMarked
package io.shareddb.engine.postgresql.backup;

import org.jspecify.annotations.NullMarked;
