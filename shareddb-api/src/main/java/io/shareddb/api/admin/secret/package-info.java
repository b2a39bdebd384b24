/** Secrets that applications of the cluster share. */
@NullMarked
package io.shareddb.api.admin.secret;

import org.jspecify.annotations.NullMarked;
