/** Stores the metadata in replicated MySQL tables. Start at {@link MySqlMetadataStore}. */
@NullMarked
package io.shareddb.engine.mysql.metadata;

import org.jspecify.annotations.NullMarked;
