/** The errors that the proxy itself gives to clients: MySQL number, SQLSTATE and text of each, in one place. */
@NullMarked
package io.shareddb.proxy.mysql.wire;

import org.jspecify.annotations.NullMarked;
