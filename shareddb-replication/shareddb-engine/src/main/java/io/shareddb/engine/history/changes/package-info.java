/** The content of transactions in a form that no engine family defines. A family implements {@link ChangeDecoder}. */
@NullMarked
package io.shareddb.engine.history.changes;

import org.jspecify.annotations.NullMarked;
