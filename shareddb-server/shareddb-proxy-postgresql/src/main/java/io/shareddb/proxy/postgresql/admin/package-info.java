/** The node's own clients of its PostgreSQL proxy: API sessions, logins, initial data and password resets. */
@NullMarked
package io.shareddb.proxy.postgresql.admin;

import org.jspecify.annotations.NullMarked;
