/**
 * The content of transactions in a form that is independent of the engine family. A family implements {@link
 * ChangeDecoder}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.history.changes;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
