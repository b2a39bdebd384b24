/**
 * The global variables of one engine: their classification, validation and assignment. Start at {@link
 * io.shareddb.engine.mysql.variables.VariableRules}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.variables;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
