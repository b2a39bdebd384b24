/** Targets for coverage-guided fuzzing with Jazzer, which {@code bench/fuzz.sh} runs. */
@NullMarked
package io.shareddb.server.fuzz;

import org.jspecify.annotations.NullMarked;
