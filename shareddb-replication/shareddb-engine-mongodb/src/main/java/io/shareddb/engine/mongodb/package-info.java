/** The engine family for MongoDB. Start at {@link io.shareddb.engine.mongodb.MongoProvider}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mongodb;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
