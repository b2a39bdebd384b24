/**
 * The cluster's settings on one {@code mongod}: its server parameters, and the options that a command can change. Start
 * at {@link io.shareddb.engine.mongodb.settings.MongoConfigurator}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mongodb.settings;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
