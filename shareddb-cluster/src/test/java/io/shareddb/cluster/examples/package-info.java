/** The examples in the README. All of them are compiled, and those that need no engine are also run. */
@NullMarked
package io.shareddb.cluster.examples;

import org.jspecify.annotations.NullMarked;
