/** The family-specific parts of backups, restores and branches, and their value types. */
@NullMarked
package io.shareddb.engine.backup;

import org.jspecify.annotations.NullMarked;
