/**
 * The client and server sides of the authentication methods {@code mysql_native_password} and
 * {@code caching_sha2_password}.
 */
@NullMarked
package io.shareddb.protocol.auth;

import org.jspecify.annotations.NullMarked;
