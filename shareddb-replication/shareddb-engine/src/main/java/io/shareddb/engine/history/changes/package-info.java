/**
 * The content of transactions in a form that is independent of the engine family. A family implements {@link
 * ChangeDecoder}.
 */
@NullMarked
package io.shareddb.engine.history.changes;

import org.jspecify.annotations.NullMarked;
