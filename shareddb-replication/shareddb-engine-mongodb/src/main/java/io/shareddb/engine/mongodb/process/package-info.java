/** Finds, starts and connects to {@code mongod}. */
@NullMarked
package io.shareddb.engine.mongodb.process;

import org.jspecify.annotations.NullMarked;
