/** Targets for coverage-guided fuzzing with Jazzer, which {@code .ci/checks/fuzz.sh} runs. */
@NullMarked
package io.shareddb.server.fuzz;

import org.jspecify.annotations.NullMarked;
