/** The examples in the README. They are compiled, and run as far as they need no engine. */
@NullMarked
package io.shareddb.cluster.examples;

import org.jspecify.annotations.NullMarked;
