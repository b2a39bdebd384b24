/**
 * Administration that MariaDB and MySQL have in common: the operator's session, role changes, global variables, and
 * readers of accounts, activity and the catalog.
 */
@NullMarked
package io.shareddb.engine.mysql.admin;

import org.jspecify.annotations.NullMarked;
