/** The endpoints for logins, API tokens, secrets and the audit log. */
@NullMarked
package io.shareddb.api.v1.security;

import org.jspecify.annotations.NullMarked;
