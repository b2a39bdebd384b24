/** Tests of whole clusters of the PostgreSQL family. Most classes share the cluster of {@link OnPostgresCluster}. */
@NullMarked
package io.shareddb.server.postgresql;

import org.jspecify.annotations.NullMarked;
