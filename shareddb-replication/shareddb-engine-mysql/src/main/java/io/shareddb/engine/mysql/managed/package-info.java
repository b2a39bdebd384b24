/**
 * Engines that the operator starts itself: finding the program, making a data directory, running the process. Start at
 * {@link io.shareddb.engine.mysql.managed.ManagedEngine}.
 */
@NullMarked
package io.shareddb.engine.mysql.managed;

import org.jspecify.annotations.NullMarked;
