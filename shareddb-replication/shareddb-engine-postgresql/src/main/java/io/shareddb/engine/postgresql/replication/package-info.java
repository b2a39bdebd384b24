/** PostgreSQL's replication protocol: the leader's capture, the follower's relay, and base backups. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.postgresql.replication;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
