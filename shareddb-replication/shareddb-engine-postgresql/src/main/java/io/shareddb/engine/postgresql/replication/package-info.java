/** PostgreSQL's replication protocol: the leader's capture, the follower's relay, and base backups. */
@NullMarked
package io.shareddb.engine.postgresql.replication;

import org.jspecify.annotations.NullMarked;
