/** Stores the metadata in replicated MySQL tables. Start at {@link MySqlMetadataStore}. */
@NullMarked
package io.shareddb.api.admin.metadata.mysql;

import org.jspecify.annotations.NullMarked;
