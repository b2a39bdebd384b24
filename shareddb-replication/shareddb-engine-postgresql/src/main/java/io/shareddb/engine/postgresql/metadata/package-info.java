/** The tables in which PostgreSQL stores the cluster's metadata. */
@NullMarked
package io.shareddb.engine.postgresql.metadata;

import org.jspecify.annotations.NullMarked;
