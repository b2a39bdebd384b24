/** Observes the SCRAM login between a client and the primary, and repeats that login on later primaries. */
@NullMarked
package io.shareddb.proxy.mongodb.auth;

import org.jspecify.annotations.NullMarked;
