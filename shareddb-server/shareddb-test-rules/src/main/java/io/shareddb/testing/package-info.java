/**
 * Rules that apply to every test of this project, and the parameters of the test tiers. JUnit finds the rules through
 * {@link java.util.ServiceLoader}, so a module enables them by depending on this one. The module is not published.
 */
@NullMarked
package io.shareddb.testing;

import org.jspecify.annotations.NullMarked;
