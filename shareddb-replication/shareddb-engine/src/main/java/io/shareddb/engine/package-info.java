/** The interfaces through which the rest of the code uses a database engine. Start at {@link EngineProcess}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
