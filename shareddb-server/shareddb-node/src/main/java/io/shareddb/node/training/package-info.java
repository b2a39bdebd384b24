/** The training run from which the start script creates the class data sharing archive. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.node.training;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
