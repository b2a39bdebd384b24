/**
 * Administration that MariaDB and MySQL have in common: role changes, global variables, and
 * readers of accounts, activity and content.
 */
@NullMarked
package io.shareddb.engine.mysql.admin;

import org.jspecify.annotations.NullMarked;
