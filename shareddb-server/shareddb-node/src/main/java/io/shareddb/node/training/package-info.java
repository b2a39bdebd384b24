/** The training run from which the start script creates the class data sharing archive. */
@NullMarked
package io.shareddb.node.training;

import org.jspecify.annotations.NullMarked;
