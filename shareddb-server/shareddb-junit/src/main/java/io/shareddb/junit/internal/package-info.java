/** Helpers that the extension shares with this project's own tests. They may change in any release. */
@NullMarked
package io.shareddb.junit.internal;

import org.jspecify.annotations.NullMarked;
