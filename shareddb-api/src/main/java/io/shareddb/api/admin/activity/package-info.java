/** The current and recent activity of the database: sessions and statements. */
@NullMarked
package io.shareddb.api.admin.activity;

import org.jspecify.annotations.NullMarked;
