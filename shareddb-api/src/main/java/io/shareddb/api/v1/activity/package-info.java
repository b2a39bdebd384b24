/** The endpoints for sessions and statement statistics. */
@NullMarked
package io.shareddb.api.v1.activity;

import org.jspecify.annotations.NullMarked;
