/** The examples of the README files, compiled and run as tests. */
@NullMarked
package io.shareddb.server.examples;

import org.jspecify.annotations.NullMarked;
