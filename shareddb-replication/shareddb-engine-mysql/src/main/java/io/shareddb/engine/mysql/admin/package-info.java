/**
 * Administration that MariaDB and MySQL have in common: role changes, global variables, and
 * readers of accounts, activity and content.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.admin;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
