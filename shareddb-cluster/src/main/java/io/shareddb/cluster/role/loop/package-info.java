/**
 * The building blocks of a role's control loop: its thread, its inputs, its retry delays and its status text. The
 * loops of data nodes and witnesses share them.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.cluster.role.loop;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
