/** The endpoints for backups, restores and branches. */
@NullMarked
package io.shareddb.api.v1.backup;

import org.jspecify.annotations.NullMarked;
