/** Adjusts the settings of a running engine: group commit, parallel apply and shared global variables. */
@NullMarked
package io.shareddb.cluster.role.tuning;

import org.jspecify.annotations.NullMarked;
