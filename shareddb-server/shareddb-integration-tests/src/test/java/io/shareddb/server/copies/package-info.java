/** Sends one awkward database of each family through every way of copying. Start at {@code CopyMatrix}. */
@NullMarked
package io.shareddb.server.copies;

import org.jspecify.annotations.NullMarked;
