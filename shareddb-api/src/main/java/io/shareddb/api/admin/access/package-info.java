/** Credentials: API tokens, browser sessions, database logins and the local token. */
@NullMarked
package io.shareddb.api.admin.access;

import org.jspecify.annotations.NullMarked;
