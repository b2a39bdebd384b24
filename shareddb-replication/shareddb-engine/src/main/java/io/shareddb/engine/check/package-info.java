/** The part of the self-check that an engine family implements. Start at {@link Checksummer}. */
@NullMarked
package io.shareddb.engine.check;

import org.jspecify.annotations.NullMarked;
