/** The interfaces through which the rest of the code uses a database engine. Start at {@link EngineProcess}. */
@NullMarked
package io.shareddb.engine;

import org.jspecify.annotations.NullMarked;
