/** Helpers that the extension shares with this project's own tests. They may change in any release. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.junit.internal;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
