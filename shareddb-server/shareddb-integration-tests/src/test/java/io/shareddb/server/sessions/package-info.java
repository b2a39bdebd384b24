/** Compares generated sessions under faults with a plain engine. Start at {@code SessionSearch}. */
@NullMarked
package io.shareddb.server.sessions;

import org.jspecify.annotations.NullMarked;
