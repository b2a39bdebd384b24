/** Tests of whole clusters of the MongoDB family. Most classes share the cluster of {@link OnMongoCluster}. */
@NullMarked
package io.shareddb.server.mongodb;

import org.jspecify.annotations.NullMarked;
