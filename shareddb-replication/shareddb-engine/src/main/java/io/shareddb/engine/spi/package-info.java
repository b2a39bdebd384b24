/** The entry points through which a node finds and uses an engine family. */
@NullMarked
package io.shareddb.engine.spi;

import org.jspecify.annotations.NullMarked;
