/** The engine family for MongoDB. Start at {@link io.shareddb.engine.mongodb.MongoProvider}. */
@NullMarked
package io.shareddb.engine.mongodb;

import org.jspecify.annotations.NullMarked;
