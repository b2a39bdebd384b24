/**
 * The types that the admin services share with an engine family: the {@link Caller} of a request, and the {@link
 * Problem} with which a request fails.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.admin;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
