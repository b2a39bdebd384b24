/**
 * Runs tests against a real Shared DB cluster. Start at {@link io.shareddb.junit.SharedDbTest}, which shares one
 * cluster among test classes. {@link io.shareddb.junit.TestCluster#builder()} serves tests that need full control.
 */
@NullMarked
package io.shareddb.junit;

import org.jspecify.annotations.NullMarked;
