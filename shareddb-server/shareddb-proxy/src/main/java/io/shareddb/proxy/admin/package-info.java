/** The limits on the management API's JDBC sessions, which all SQL families share. */
@NullMarked
package io.shareddb.proxy.admin;

import org.jspecify.annotations.NullMarked;
