/** What the cluster keeps for itself in the database: tokens, secrets, the audit log. */
@NullMarked
package io.shareddb.api.admin.metadata;

import org.jspecify.annotations.NullMarked;
